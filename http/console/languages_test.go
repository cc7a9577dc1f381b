package console

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"printq/printer/language"
	"printq/printer/quirk"
)

var rewrite = flag.Bool("rewrite", false, "rewrite web/printers/printer-languages.js")

func TestPrinterLanguagesAreGenerated(t *testing.T) {
	const file = "web/printers/printer-languages.js"
	want := "// Code generated from printer/language by go test ./http/console -rewrite. DO NOT EDIT.\n\nexport const languages = [\n"
	for _, l := range language.Table {
		size := ""
		if l.NeedsLabelSize() {
			size = ", needsSize: true"
		}
		want += fmt.Sprintf("  { keyword: %q, title: %q, hint: %q, format: %q, paper: %q%s },\n", l.Keyword, l.Title, l.Hint, l.Format, l.Paper, size)
	}
	want += "];\n\n/** @type {Record<string, string>} The keywords for the other names that a URI may have. */\nexport const synonyms = {\n"
	for _, l := range language.Table {
		for _, name := range l.Typed {
			want += fmt.Sprintf("  %s: %q,\n", name, l.Keyword)
		}
	}
	want += "};\n\n/** What a person can say about a printer, and the query of its socket: URI. */\nexport const socketKinds = [\n"
	for _, k := range language.Kinds {
		device, _ := quirk.Apply("socket://h?"+strings.Join(k.Options("socket"), "&"), "", k.Language)
		want += fmt.Sprintf("  { title: %q, query: %q },\n", k.Title, strings.TrimPrefix(device, "socket://h?"))
	}
	want += "];\n"
	if *rewrite {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(file); string(got) != want {
		t.Errorf("%s is out of date (%v): run go test ./http/console -rewrite", file, err)
	}
}
