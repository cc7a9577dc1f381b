package document

import (
	"errors"
	"io"
	"strings"
	"testing"
)

func TestMarkup(t *testing.T) {
	const page = "<html><body>Total</body></html>\n"
	for want, docs := range map[markup][]string{
		webPage: {
			page, "<!-- saved page -->\n" + page, "<?xml version=\"1.0\"?>\n<!DOCTYPE html>\n" + page, utf8Mark + "\r\n<BODY bgcolor=white>Total</BODY>",
			"<!-- " + strings.Repeat("a <license> ", 200) + "-->" + page, "<!DOCTYPE html><p>Sign in", "<head><title>a</title></head>Total",
			"\xff\xfe" + strings.Join(strings.Split(page, ""), "\x00") + "\x00",
		},
		someTags: {
			"<div style=\"width:58mm\"><h1>Receipt</h1>\n</div>\r\n", "<b>Tea</b> 4.00<br>", "<?xml version=\"1.0\"?>\n<order id=\"7\"/>", "<svg><path/></svg>\x1a",
			"<table>" + strings.Repeat("<tr><td>Tea</td></tr>\n", window/20),
		},
		noMarkup: {
			"Use <html> and </html>", "<html> is the first tag of a page.", "<b> begins bold text, and </b> ends it.\n", "<ann@example.com> wrote to <bob@example.com>",
			"<ann> hello\n<bob> see <this>", "<<< TOTAL >>>", "<!-- is how a comment begins", "<header> and <footer>", "< 5 mg </ day >",
		},
	} {
		for _, doc := range docs {
			_, got, err := Read(strings.NewReader(doc), on(ESCPOS, OctetStream).latest(), io.ReadAll)
			if refused := errors.Is(err, ErrUnreadable); refused != (want == webPage) || !refused && (got.Format != Text || got.Markup != (want == someTags)) {
				t.Errorf("%.60q: got %+v, %v", doc, got, err)
			}
			if got := mustRead(t, doc, on(ESCPOS).as(Text).latest()); got.Format != Text || got.Markup {
				t.Errorf("%.60q, declared as text: got %+v", doc, got)
			}
			if old, now := mustRead(t, doc, on()), mustRead(t, doc, on().latest()); old.Format != Sniff([]byte(doc)) || old.Markup || now.Original != old.Original {
				t.Errorf("%.60q in edition 1: got %+v", doc, old)
			}
		}
	}
}
