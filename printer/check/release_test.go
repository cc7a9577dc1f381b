package check

import (
	"io"
	"strings"
	"testing"
)

func TestReleaseToSuccessor(t *testing.T) {
	for want, supplant := range map[string]func(io.Closer) func(){
		"accepts the next leader at once after a power cut.": func(conn io.Closer) func() { conn.(*counted).Conn.Close(); return func() {} },
		"waits for its idle timeout":                         func(io.Closer) func() { return func() {} },
		"Not checked: whether":                               func(io.Closer) func() { return nil },
	} {
		for _, uri := range []string{zebra, laser} {
			withOwner(t, goodPrinters[uri], uri, func(t *testing.T, o *owner) {
				o.printer.Supplant = supplant
				record, err := o.run(t)
				if err != nil {
					t.Fatal(err)
				}
				verdict := Judge(mustRead(t, written(t, record)))
				if said := o.heard.String() + shown(verdict); !strings.Contains(said, want) || verdict.Promise != "counted" {
					t.Errorf("want %q and the promise counted:\n%s", want, said)
				}
			})
		}
	}
}
