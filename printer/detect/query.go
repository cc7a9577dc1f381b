package detect

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"net"
	"strings"
	"time"

	"printq/printer/codec/dialect"
	"printq/printer/quirk"
)

// maxAnswers is how many bytes are read from a raw port.
const maxAnswers = 64 << 10

// query asks the printer in a language that its device ID lists, if there is one to ask in.
func (s *survey) query(ctx context.Context, conn net.Conn) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	switch {
	case s.unasked:
	case s.id.isZebraWithZPL():
		s.ask(dialect.ZPL, conn)
	case s.id.lists("PJL") && (len(s.queues) == 0 || s.id.languages() != nil): // an inkjet is driven by IPP in any case
		s.ask(dialect.PJL, conn)
	case s.getsZPL && s.isUnknown():
		if s.ask(dialect.ZPL, conn); s.said.Answers {
			s.id = someZebra
		}
	}
}

// answersESCPOS sends DLE EOT, which has no printable character. A Zebra ignores it, like all data outside a format.
func answersESCPOS(conn net.Conn) (answers bool) {
	_ = conn.SetDeadline(time.Now().Add(queryTimeout)) // if conn is closed, the write fails too
	if _, err := io.WriteString(conn, dialect.ESCPOS.AskState); err == nil {
		_ = dialect.ESCPOS.Read(io.LimitReader(conn, maxAnswers), func(r dialect.Report) bool { // an error means that there is no answer
			answers = r.State != nil
			return !answers
		})
	}
	return answers
}

func (s *survey) ask(d *dialect.Dialect, conn net.Conn) {
	s.learn(d.Survey(conn, io.LimitReader(conn, maxAnswers)))
	dialed, _, _ := net.SplitHostPort(conn.RemoteAddr().String())
	s.ownAddress = s.said.Address == dialed
	if what := strings.ToUpper(d.Name) + " query"; s.said.Answers {
		s.note(what, "answered")
	} else {
		s.note(what, "no answer")
	}
}

// mayAskCuts reports whether the printer is an Epson that is recent enough to know the query for its count of cuts.
func (s *survey) mayAskCuts() bool {
	return s.isEpsonTM() && quirk.Confirms(s.id.name(), dialect.ESCPOS.Name)
}

// askCutsInPlain asks on the raw port. It needs a new connection, because nothing may be sent there until Secure Printing is ruled out.
func (s *survey) askCutsInPlain(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	conn, err := s.dial(ctx, s.ports.Raw)
	if err != nil {
		s.noteConnection("raw TCP", s.ports.Raw, err)
		return
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	s.askCuts(conn)
}

func (s *survey) askCuts(conn net.Conn) {
	result := "no answer: the printer may be busy, open or out of paper"
	if s.said.Counts = dialect.CountsCuts(conn, io.LimitReader(conn, maxAnswers)); s.said.Counts {
		result = "answered"
	}
	s.note("query for the count of cuts", result)
}

func (f *facts) learn(said dialect.Facts) {
	f.said = said
	f.model, f.media = cmp.Or(f.model, clean(said.Model, maxText)), cmp.Or(f.media, papers[keyword(said.Paper)])
	if len(said.Languages) > 0 {
		f.interpreters = parseDeviceID("CMD:" + strings.Join(said.Languages, ",")).commands
	}
	if quirk.IsHeadWidth(said.Width) {
		f.onlyLength = math.Round(said.Length*10) / 10
	} else if said.Width > 0 && said.Length == 0 {
		f.label = fmt.Sprintf("%gmm", math.Round(said.Width*10)/10)
	} else if said.Width > 0 {
		f.label = strings.ReplaceAll(fmt.Sprintf("%.1fx%.1fmm", said.Width, said.Length), ".0", "")
	}
}
