package lpd

import (
	"bytes"
	"slices"
	"strings"

	"printq/http/intake"
	"printq/http/tcpserver"
	"printq/queue"
)

const (
	maxControl = 64 << 10 // size of a control file
	maxFiles   = 52       // data files in a job, for which BSD uses the letters A to z
)

// printLines are the codes of lines that print a file, each with another filter.
const printLines = "cdfglnoprtv"

// A control holds the supported lines of a control file (RFC 1179 §7).
type control struct {
	name            string // of the file itself
	host, job, user string
	prints          []printed
	sources         []string       // of the files, in the order of their lines
	removes         []string       // files to remove after printing
	request         intake.Request // for all files
}

// A printed is a data file that the control file prints.
type printed struct {
	file   string
	source string
	copies uint32
	filter byte // the code of its first print line
}

func parseControl(name string, text []byte) (*control, error) {
	c := &control{name: name}
	for line := range bytes.Lines(text) {
		if line = bytes.TrimRight(line, "\r\n"); len(line) == 0 {
			continue
		}
		if err := c.line(line[0], line[1:]); err != nil {
			return nil, err
		}
	}
	if len(c.prints) == 0 {
		// When CUPS's backend sends a job again, it omits the print lines. Use those that remove the files afterwards.
		for _, file := range c.removes {
			if err := c.print('l', file); err != nil {
				return nil, err
			}
		}
	}
	if len(c.prints) == 0 {
		return nil, refuse("control file %s prints no file", name)
	}
	// The source (N) comes before or after the print line of its file. If the numbers differ, the sources cannot be
	// assigned.
	if len(c.sources) == len(c.prints) {
		for i := range c.prints {
			c.prints[i].source = c.sources[i]
		}
	}
	return c, nil
}

// line reads a line, which begins with its code.
func (c *control) line(code byte, value []byte) error {
	file := strings.TrimSpace(string(value))
	switch {
	case code == 'H':
		c.host = tcpserver.Text(value)
	case code == 'J':
		c.job = tcpserver.Text(value)
	case code == 'P':
		c.user = tcpserver.Text(value)
	case code == 'N':
		c.sources = append(c.sources, tcpserver.Text(value))
	case code == 'U' && !slices.Contains(c.removes, file) && len(c.removes) <= maxFiles:
		c.removes = append(c.removes, file)
	case strings.IndexByte(printLines, code) >= 0:
		return c.print(code, file)
	default:
		c.option(code, tcpserver.Text(value))
	}
	return nil
}

func (c *control) print(filter byte, file string) error {
	if file == "" || len(file) > maxFileName {
		return refuse("control file %s prints a file without a valid name", c.name)
	}
	for i := range c.prints {
		if p := &c.prints[i]; p.file == file {
			if p.copies++; p.copies > queue.MaxCopies {
				return refuse("control file %s prints %s more than %d times", c.name, file, queue.MaxCopies)
			}
			return nil
		}
	}
	if len(c.prints) == maxFiles {
		return refuse("control file %s prints more than %d files", c.name, maxFiles)
	}
	c.prints = append(c.prints, printed{file: file, copies: 1, filter: filter})
	return nil
}

// title returns the name of the job for a file.
func (c *control) title(p printed, host string) string {
	switch {
	case p.source != "" && p.source != "(stdin)":
		return p.source
	case c.job != "":
		return c.job
	}
	return "lpd from " + host
}
