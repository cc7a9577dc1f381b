package render

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os/exec"
	"sync"
	"sync/atomic"
	"time"

	"printq/printer/render/failure"
)

// A child is a process that runs Serve.
type child struct {
	command *exec.Cmd
	started time.Time
	pipe
	compiled bool // it compiled PDFium when it started
	said     message
	end      sync.Once
	killed   atomic.Bool
	document *Document   // the one that it has open
	pages    int         // that it has drawn
	firstUse time.Time   // zero: it has seen no document
	rest     *time.Timer // while it has no work; nil for the spare
}

// startTimeout is how long a child may take to start. Usually this is less than a second, but the first one compiles.
const startTimeout = 5 * time.Minute

// start returns a child that is ready. It is killed when life ends.
func start(life context.Context, command []string) (*child, error) {
	c := &child{command: exec.CommandContext(life, command[0], command[1:]...), started: time.Now()}
	c.command.Env = []string{childEnvironment}
	c.command.Stderr = &c.said
	in, err := c.command.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := c.command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := startUnprivileged(c.command); err != nil {
		return nil, err
	}
	c.pipe = newPipe(out, in)
	late := time.AfterFunc(startTimeout, c.kill)
	defer late.Stop()
	ready, err := c.receiveAnswer()
	if err != nil {
		c.kill()
		return nil, fmt.Errorf("start a renderer: %v: %s", c.command.ProcessState, c.said.String())
	}
	c.compiled = ready.Compiled
	return c, nil
}

// count notes that the child has worked on a document.
func (c *child) count() {
	c.pages++
	if c.unused() {
		c.firstUse = time.Now()
	}
}

func (c *child) unused() bool { return c.firstUse.IsZero() }

// kill ends the process, which may have ended before, and waits for that.
func (c *child) kill() {
	c.end.Do(func() {
		c.killed.Store(true)
		_ = c.command.Process.Kill()
		_ = c.command.Wait()
	})
}

// ask sends a request, writes the result to w and returns the last answer. Broken means that the child did not answer as it
// should.
func (c *child) ask(d *Document, q request, w *output) (answer, error) {
	if c.document != d {
		c.document = nil
		q.New = true
		q.Size = d.size
		q.Paper = d.Paper
		q.Format = d.Format
	}
	if c.send(q) != nil {
		return answer{}, failure.Broken
	}
	for {
		a, err := c.receiveAnswer()
		if err != nil {
			return a, failure.Broken
		}
		if a.Need == nil && a.Part == 0 {
			if a.Failure == "" || a.Failure == failure.NoPage {
				c.document = d
			}
			return a, a.err()
		}
		if err := cmp.Or(c.give(d, a.Need), c.take(a.Part, w)); err != nil {
			return a, err
		}
	}
}

// take writes a part of the result to w.
func (c *child) take(size int, w *output) error {
	if size < 0 || w.written+int64(size) > w.limit {
		return failure.Broken
	}
	if _, err := io.CopyN(w, c.Reader, int64(size)); err != nil {
		return cmp.Or(w.err, error(failure.Broken))
	}
	return nil
}

// give sends a part of the document, if one is needed.
func (c *child) give(d *Document, s *section) error {
	if s == nil {
		return nil
	}
	if s.Off < 0 || s.Len < 1 || s.Len > blockSize || s.Off > d.size-s.Len {
		return failure.Broken
	}
	data := make([]byte, s.Len)
	if n, err := d.file.ReadAt(data, s.Off); n < len(data) {
		return fmt.Errorf("read the document: %w", err)
	}
	if _, err := c.Write(data); err != nil {
		return failure.Broken
	}
	return nil
}

// A message is the beginning of what a child writes to its standard error: why it crashed.
type message struct{ bytes.Buffer }

const maxMessage = 2 << 10

func (m *message) Write(p []byte) (int, error) {
	m.Buffer.Write(p[:min(len(p), maxMessage-m.Len())])
	return len(p), nil
}
