package detect

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"

	"printq/internal/device/sgd"
	"printq/printer/pjl"
)

// This file has all that detection ever sends to a raw port.

// maxAnswers is how many bytes are read from a raw port.
const maxAnswers = 64 << 10

// query asks the printer in a language that its device ID lists, if there is one to ask in.
func (s *survey) query(ctx context.Context, conn net.Conn) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	var what string
	switch answers := io.LimitReader(conn, maxAnswers); {
	case s.id.isZebraWithZPL():
		what = "ZPL query"
		s.queryZebra(conn, bufio.NewReader(answers))
	case s.id.lists("PJL") && (len(s.queues) == 0 || s.id.languages() != nil): // an inkjet is driven by IPP in any case
		what = "PJL query"
		s.queryPJL(conn, pjl.NewReader(answers))
	default:
		return
	}
	if s.answers {
		s.note(what, "answered")
	} else {
		s.note(what, "no answer")
	}
}

func (f *facts) queryPJL(to io.Writer, from *pjl.Reader) {
	const paper, end = "DINQUIRE PAPER", "printq detect"
	if _, err := to.Write(append(pjl.Begin().Info("ID").Info("PAGECOUNT").Info("CONFIG").Line(paper).Echo(end), pjl.UEL...)); err != nil {
		return
	}
	for {
		m, err := from.Next()
		if err != nil {
			return
		}
		if text, ok := m.Echo(); ok && text == end {
			f.answers = true
			return
		}
		if model, ok := m.ID(); ok {
			f.model = cmp.Or(f.model, clean(model, maxText))
		}
		if _, ok := m.PageCount(); ok {
			f.counts = true
		}
		if listed := m.Languages(); len(listed) > 0 {
			f.interpreters = parseDeviceID("CMD:" + strings.Join(listed, ",")).commands
		}
		if m.Head == paper && len(m.Lines) > 0 {
			f.media = cmp.Or(f.media, papers[keyword(m.Lines[0])])
		}
	}
}

// queryZebra reads the resolution and the size of the labels. Variables are asked for only once the printer has shown that it is in ZPL mode.
func (f *facts) queryZebra(to io.Writer, from *bufio.Reader) {
	if _, err := io.WriteString(to, sgd.HostIdentification); err != nil {
		return
	}
	line, err := from.ReadString('\x03')
	id, ok := sgd.FindIdentity(line)
	if err != nil || !ok {
		return
	}
	if f.answers, f.dpi = true, id.DPI; f.dpi == 0 {
		return
	}
	millimeters := func(variable string) float64 { return float64(getNumber(to, from, variable)) * 25.4 / float64(f.dpi) }
	if width := millimeters("ezpl.print_width"); 5 <= width && width <= 220 {
		if length := millimeters("zpl.label_length"); 3 <= length && length <= 1000 {
			f.label = strings.ReplaceAll(fmt.Sprintf("%.1fx%.1fmm", width, length), ".0", "")
		}
	}
}

// getNumber returns a variable of a Zebra, or 0.
func getNumber(to io.Writer, from io.Reader, variable string) (n int) {
	answered := false
	answers := &sgd.Scanner{Found: func(value string) {
		n, _ = strconv.Atoi(strings.TrimSpace(value))
		answered = true
	}}
	_, err := io.WriteString(to, sgd.Get(variable))
	for err == nil && !answered {
		_, err = io.CopyN(answers, from, 1) // what follows belongs to the next answer
	}
	return n
}
