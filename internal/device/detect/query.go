package detect

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"net"
	"strings"

	"printq/internal/device/dialect"
	"printq/internal/device/quirk"
)

// maxAnswers is how many bytes are read from a raw port.
const maxAnswers = 64 << 10

// query asks the printer in a language that its device ID lists, if there is one to ask in.
func (s *survey) query(ctx context.Context, conn net.Conn) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	switch {
	case s.id.isZebraWithZPL():
		s.ask(dialect.ZPL, conn)
	case s.id.lists("PJL") && (len(s.queues) == 0 || s.id.languages() != nil): // an inkjet is driven by IPP in any case
		s.ask(dialect.PJL, conn)
	}
}

func (s *survey) ask(d *dialect.Dialect, conn net.Conn) {
	s.learn(d.Survey(conn, io.LimitReader(conn, maxAnswers)))
	if what := strings.ToUpper(d.Name) + " query"; s.said.Answers {
		s.note(what, "answered")
	} else {
		s.note(what, "no answer")
	}
}

func (f *facts) learn(said dialect.Facts) {
	f.said = said
	f.model, f.media = cmp.Or(f.model, clean(said.Model, maxText)), cmp.Or(f.media, papers[keyword(said.Paper)])
	if len(said.Languages) > 0 {
		f.interpreters = parseDeviceID("CMD:" + strings.Join(said.Languages, ",")).commands
	}
	if quirk.IsHeadWidth(said.Width) {
		f.onlyLength = math.Round(said.Length*10) / 10
	} else if said.Width > 0 {
		f.label = strings.ReplaceAll(fmt.Sprintf("%.1fx%.1fmm", said.Width, said.Length), ".0", "")
	}
}
