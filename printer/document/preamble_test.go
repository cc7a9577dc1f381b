package document

import (
	"errors"
	"io"
	"strings"
	"testing"

	"printq/printer/codec/pjl"
)

const (
	aTicket         = "<?xml version=\"1.0\"?>\n<xpif version=\"1.0\"><copies syntax=\"integer\">1</copies></xpif>\n"
	enterPostScript = pjl.UEL + "@PJL JOB\r\n@PJL ENTER LANGUAGE=POSTSCRIPT\r\n"
)

func payload(t *testing.T, edition uint32, format string, framed bool, doc string) string {
	t.Helper()
	s, err := Payload(edition, format, framed, strings.NewReader(doc), int64(len(doc)))
	if err != nil {
		t.Fatal(err)
	}
	return doc[s.Off:][:s.Len]
}

func TestPreambles(t *testing.T) {
	job, framed := enterPostScript+ps()+pjl.UEL, on(PostScript, PCL, OctetStream).latest()
	framed.Framed = true
	for _, preamble := range []string{
		aTicket, utf8Mark + strings.ReplaceAll(aTicket, "\n", "\r\n"), "%XRXbegin: 001.0300\n%XRXtitle: memo\n%XRXend\n", "!R! SEM6; EXIT;",
		"\x00\x00\x00\x1b\x01@EJL 1284.4\n@EJL     \n",
	} {
		doc := preamble + job
		got, old := mustRead(t, doc, framed), mustRead(t, doc, on())
		if got.Info != (Info{PostScript, 2, 1}) || !got.PreambleSkipped || payload(t, 2, PostScript, true, doc) != job {
			t.Errorf("%q: got %+v", preamble, got)
		}
		if got := mustRead(t, doc, on(PostScript).latest()); got.PreambleSkipped || payload(t, 2, PostScript, false, doc) != doc {
			t.Errorf("%q without PJL: got %+v", preamble, got)
		}
		if got := mustRead(t, doc, framed.raw()); got.Format != OctetStream || got.PreambleSkipped {
			t.Errorf("%q, raw: got %+v", preamble, got)
		}
		if old.Format == PostScript || old.Original != got.Original || payload(t, 1, PostScript, true, doc) != doc {
			t.Errorf("%q in edition 1: got %+v", preamble, old)
		}
	}
	pdf := inputs(t)("office/six.pdf")
	for _, c := range []struct {
		doc, sent string // "": all of it
		want      Info
	}{
		{aTicket + ps(), ps(), Info{PostScript, 2, 1}},
		{strings.Replace(aTicket, ">1<", ">3<", 1) + job, job, Info{PostScript, 0, 1}},
		{aTicket + pjl.UEL + "@PJL ENTER LANGUAGE=PDF\n" + pdf + pjl.UEL, pdf, Info{PDF, 6, 1}},
		{aTicket + pjl.UEL + "\x1bEa\fb\f", pjl.UEL + "\x1bEa\fb\f", Info{PCL, 2, 1}},
		{pjl.UEL + "!R!CRES;EXIT;" + job, "", Info{PostScript, 2, 1}},
		{"!R! TEXT 'a'; EXIT;" + pjl.UEL, "", Info{PCL, 1, 1}},
		{"<b>It begins with</b>\n" + ps(), "", Info{Text, 1, 1}},
	} {
		got, sent := mustRead(t, c.doc, framed), c.sent
		if sent == "" {
			sent = c.doc
		}
		if got.Info != c.want || got.PreambleSkipped != (c.sent != "") || payload(t, 2, got.Format, true, c.doc) != sent {
			t.Errorf("%.140q: got %+v, want %v", c.doc, got, c.want)
		}
	}
	for element, refused := range map[string]bool{
		"<job-password>1234</job-password>": true, "<job-hold-until>night</job-hold-until>": true, "<job-hold-until>no-hold</job-hold-until>": false,
	} {
		doc := strings.Replace(aTicket, "</xpif>", element+"</xpif>", 1) + job
		if _, _, err := Read(strings.NewReader(doc), framed, io.ReadAll); errors.Is(err, ErrUnreadable) != refused {
			t.Errorf("a ticket with %s: %v", element, err)
		}
		mustRead(t, doc, on(PostScript).latest())
	}
}
