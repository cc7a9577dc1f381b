package raw

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"printq/http/tcpserver"
	"printq/printer/codec/pjl"
)

// PJL commands are lines that begin with @PJL, after the Universal Exit Language sequence (HP, Printer Job Language
// Technical Reference).
const (
	// A longer line, or more PJL, belongs to the document.
	maxLine     = 4 << 10
	maxPreamble = 64 << 10
)

// A preamble is the PJL in front of a document, without questions.
type preamble struct {
	kept []byte // what the printer gets
	name string // of the job
	// prints is set if there is something for the printer, in kept or after the preamble.
	prints bool
}

// readPreamble reads the PJL at the beginning of r, and writes answers to w.
func readPreamble(r *bufio.Reader, w io.Writer) (*preamble, error) {
	p := new(preamble)
	for len(p.kept) < maxPreamble {
		exit, err := startsWith(r, pjl.UEL)
		if err != nil {
			return nil, err
		}
		if exit {
			_, _ = r.Discard(len(pjl.UEL))
			if !bytes.HasSuffix(p.kept, []byte(pjl.UEL)) {
				p.kept = append(p.kept, pjl.UEL...)
			}
			continue
		}
		line, more, err := p.line(r)
		if err != nil {
			return nil, err
		}
		if !more {
			break
		}
		if err := p.handle(line, w); err != nil || p.prints {
			return p, err
		}
	}
	_, err := r.Peek(1)
	p.prints = p.prints || err == nil
	return p, ignoreEOF(err)
}

// startsWith reports whether r continues with text. It never waits for more bytes than it needs, because the client may
// be waiting for an answer.
func startsWith(r *bufio.Reader, text string) (bool, error) {
	for n := 1; n <= len(text); n++ {
		head, err := r.Peek(n)
		if err != nil {
			return false, ignoreEOF(err)
		}
		if head[n-1] != text[n-1] {
			return false, nil
		}
	}
	return true, nil
}

// line reads the next line if it is PJL; otherwise more is false.
func (p *preamble) line(r *bufio.Reader) (line []byte, more bool, err error) {
	is, err := startsWith(r, pjl.Prefix)
	if err != nil {
		return nil, false, err
	}
	if !is && len(p.kept) > 0 { // blank lines are allowed between commands
		next, err := r.Peek(1)
		is = err == nil && (next[0] == '\r' || next[0] == '\n')
	}
	if !is {
		return nil, false, nil
	}
	line, err = r.ReadSlice('\n')
	if errors.Is(err, bufio.ErrBufferFull) {
		p.kept, p.prints = append(p.kept, line...), true
		return nil, false, nil
	}
	return line, true, ignoreEOF(err)
}

// handle answers a line or keeps it.
func (p *preamble) handle(line []byte, w io.Writer) error {
	c, is := pjl.ParseCommand(string(line))
	if !is && len(bytes.TrimSpace(line)) > 0 {
		p.kept, p.prints = append(p.kept, line...), true
		return nil
	}
	switch command, rest := c.Name, c.Rest; command {
	case "ECHO":
		return answer(w, pjl.Prefix+" ECHO "+rest)
	case "INFO":
		return answer(w, pjl.Prefix+" INFO "+rest, info(rest)...)
	case "INQUIRE", "DINQUIRE":
		return answer(w, pjl.Prefix+" "+command+" "+rest, `"?"`)
	case "JOB":
		p.name = cmp.Or(tcpserver.Text([]byte(c.Value("NAME"))), p.name)
	case "SET":
		p.name = cmp.Or(tcpserver.Text([]byte(c.Value("JOBNAME"))), p.name)
	case "", "COMMENT", "EOJ", "USTATUS", "USTATUSOFF":
	default:
		// ENTER, which the document follows, and commands that change the printer.
		p.prints = true
	}
	p.kept = append(p.kept, line...)
	return nil
}

// answer repeats the question before the answer, and ends with a form feed.
func answer(w io.Writer, question string, lines ...string) error {
	text := strings.Join(append([]string{question}, lines...), "\r\n") + "\r\n\f"
	if _, err := io.WriteString(w, text); err != nil {
		return fmt.Errorf("answer %.40q: %w", question, err)
	}
	return nil
}

func info(category string) []string {
	switch strings.ToUpper(category) {
	case "ID":
		return []string{`"printq"`}
	case "STATUS":
		return []string{"CODE=10001", `DISPLAY="READY"`, "ONLINE=TRUE"}
	}
	return []string{`"?"`}
}
