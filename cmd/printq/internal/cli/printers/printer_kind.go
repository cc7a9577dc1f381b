package printers

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/printer"
)

// A kind is what a person can say about a printer that does not tell its language.
type kind struct {
	name, words string
	language    string
	option      string // the URI option that is set to the language
	quiet       string // the URI option that is set to off, so that a socket gets no query that it might print
	labels      bool
}

var kinds = []kind{
	{"office", "an office printer (PCL)", "pcl", "speaks", "pjl", false},
	{"zebra", "a Zebra label printer (ZPL)", "zpl", "status", "", true},
	{"tspl", "another label printer, with TSPL, such as a TSC", "tspl", "speaks", "", true},
	{"zpl", "another label printer, with ZPL", "zpl", "speaks", "poll", true},
	{"epl", "an older Zebra or Eltron label printer (EPL)", "epl", "speaks", "", true},
	{"receipt", "a receipt printer (ESC/POS)", "escpos", "speaks", "", false},
}

// findKind returns the kind with a name, or nil.
func findKind(name string) *kind {
	if i := slices.IndexFunc(kinds, func(k kind) bool { return strings.EqualFold(k.name, name) }); i >= 0 {
		return &kinds[i]
	}
	return nil
}

func kindNames() string {
	var names []string
	for _, k := range kinds {
		names = append(names, k.name)
	}
	return strings.Join(names[:len(names)-1], ", ") + " or " + names[len(names)-1]
}

func kindHelp() string {
	var lines []string
	for _, k := range kinds {
		lines = append(lines, fmt.Sprintf("  %-8s %s", k.name, k.words))
	}
	return strings.Join(lines, "\n")
}

// asksPerson reports whether a port is open, and only a person knows what is behind it.
func asksPerson(d *api.Detection) bool { return d != nil && d.Ask != "" && len(d.Candidates) > 0 }

// completeDevice returns the URI with what the flags or the person say, and notes that in d, which is nil if a URI was given.
func completeDevice(ctx context.Context, a *cli.App, uri string, d *api.Detection, f addFlags) (_ string, err error) {
	k, paper := findKind(f.kind), f.paper
	switch {
	case asksPerson(d):
		uri, _, _ = strings.Cut(d.Candidates[0].Device, "?")
		if f.site != "" {
			uri = withOption(uri, "site", f.site)
		}
		if k == nil {
			if k, paper, err = askKind(ctx, a, d, paper); err != nil {
				return "", err
			}
		}
		d.Languages = []string{k.language}
	case k != nil && d != nil:
		fmt.Fprintln(a.Stderr, "printq: warning: --kind is not used, because the printer has told what it is")
		k = nil
	}
	if k == nil && paper == "" {
		return uri, nil
	}
	scheme, _, _ := strings.Cut(uri, ":")
	if !slices.Contains([]string{"socket", "lpd", "file"}, scheme) {
		return "", cli.Usage("%s knows its language and paper: leave out --kind and --paper, and choose the paper with --default media=SIZE", uri)
	}
	if k != nil && scheme == "lpd" { // which cannot ask for the status
		uri = withOption(uri, "speaks", k.language)
	} else if k != nil {
		uri = withOption(uri, k.option, k.language)
	}
	if k != nil && k.quiet != "" && scheme == "socket" && !hasOption(uri, k.quiet) && !hasOption(uri, "status") {
		uri = withOption(uri, k.quiet, "off")
	}
	if paper == "" {
		return uri, nil
	}
	if paper, err = parsePaper(paper); err != nil {
		return "", cli.Usage("--paper: %v", err)
	}
	if d != nil {
		d.Media = paper
	}
	return withOption(uri, "media", paper), nil
}

func hasOption(uri, name string) bool {
	_, query, _ := strings.Cut(uri, "?")
	return strings.Contains("&"+query, "&"+name+"=")
}

// withOption sets an option of a URI, and leaves the others as they are written.
func withOption(uri, name, value string) string {
	address, query, _ := strings.Cut(uri, "?")
	options := slices.DeleteFunc(strings.Split(query, "&"), func(o string) bool { return o == "" || strings.HasPrefix(o, name+"=") })
	return address + "?" + strings.Join(append(options, name+"="+url.QueryEscape(value)), "&")
}

// parsePaper returns a size as the URI option media takes it. People also type 100 × 50 mm.
func parsePaper(typed string) (string, error) {
	size := strings.NewReplacer(" ", "", "×", "x", ",", ".").Replace(typed)
	if _, err := printer.Open(withOption("socket://printer.invalid?speaks=zpl", "media", size)); err != nil { // which does not connect
		return "", fmt.Errorf("want a size with its unit, such as 100x50mm, 4x6in or 58mm, got %.64q", typed)
	}
	return size, nil
}

// askKind asks the person at the terminal what the printer is, and for the size of its labels unless that is given.
func askKind(ctx context.Context, a *cli.App, d *api.Detection, paper string) (k *kind, _ string, err error) {
	if _, isFile := a.Stdin.(*os.File); !a.Terminal || isFile && a.Keyboard() == nil {
		return nil, "", cli.Usage("a printer answers at %s, but does not tell its language, so nothing was added: say what it is with --kind %s", d.Address, kindNames())
	}
	fmt.Fprintf(a.Stderr, "%s answers at %s, but does not tell its language. What is it?\n", cli.Printable(cmp.Or(d.Model, "A printer")), cli.Printable(d.Address))
	for i, k := range kinds {
		fmt.Fprintf(a.Stderr, "  %d  %s\n", i+1, k.words)
	}
	fmt.Fprintln(a.Stderr, "Its manual or its configuration page names the language. With the wrong one, it prints nonsense.")
	err = ask(ctx, a, "Number: ", func(answer string) error {
		if n, _ := strconv.Atoi(answer); n >= 1 && n <= len(kinds) {
			k = &kinds[n-1]
		} else if k = findKind(answer); k == nil {
			return fmt.Errorf("want a number from 1 to %d", len(kinds))
		}
		return nil
	})
	if err == nil && k.labels && paper == "" {
		err = ask(ctx, a, "Width and height of a label, such as 100x50mm or 4x6in (Enter: the size of each page): ", func(answer string) (err error) {
			if paper = ""; answer != "" {
				paper, err = parsePaper(answer)
			}
			return err
		})
	}
	return k, paper, err
}

// maxAnswers is how often a question is asked. It also ends the asking when the input has ended.
const maxAnswers = 3

// ask repeats a question until take accepts the answer.
func ask(ctx context.Context, a *cli.App, question string, take func(answer string) error) error {
	for range maxAnswers {
		fmt.Fprint(a.Stderr, question)
		answer, err := cli.Await(ctx, a.ReadLine)
		if err != nil {
			return err
		}
		if err = take(strings.TrimSpace(answer)); err == nil {
			return nil
		}
		fmt.Fprintln(a.Stderr, err)
	}
	return cli.Usage("the question was not answered, so nothing was added")
}
