package manual

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
)

// WriteMan writes a page in man(7) format for each command into a directory, which it creates. The pages depend on nothing
// but the arguments. A zero date is left out.
func WriteMan(dir string, root *cobra.Command, version string, date time.Time) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	day := ""
	if !date.IsZero() {
		day = date.UTC().Format(time.DateOnly)
	}
	for _, c := range commands(root) {
		p := new(page)
		fmt.Fprintf(p, ".TH %s 1 \"%s\" \"%s %s\" \"User Commands\"\n.nh\n.ad l\n", roff(strings.ToUpper(pageName(c))), day, root.Name(), roff(version))
		p.command(c)
		if err := os.WriteFile(filepath.Join(dir, pageName(c)+".1"), []byte(p.String()), 0o644); err != nil {
			return err
		}
	}
	return nil
}

func pageName(c *cobra.Command) string { return strings.ReplaceAll(c.CommandPath(), " ", "-") }

type page struct{ strings.Builder }

func (p *page) command(c *cobra.Command) {
	fmt.Fprintf(p, ".SH NAME\n%s \\- %s\n", roff(pageName(c)), roff(c.Short))
	fmt.Fprintf(p, ".SH SYNOPSIS\n\\fB%s\\fR%s [flags]\n", roff(c.CommandPath()), roff(strings.TrimPrefix(synopsis(c), c.CommandPath())))
	p.section("DESCRIPTION", cmp.Or(c.Long, c.Short+"."))
	for i, sub := range subcommands(c) {
		p.item(i, "COMMANDS", `\fB`+roff(pageName(sub))+`\fR(1)`, sub.Short)
	}
	for i, o := range options(c) {
		p.item(i, "OPTIONS", `\fB`+roff(o.form)+`\fR`, o.usage)
	}
	p.section("EXAMPLES", c.Example)
	if c.HasParent() {
		p.WriteString(".SH SEE ALSO\n")
		if c.Parent().HasParent() {
			fmt.Fprintf(p, "\\fB%s\\fR(1),\n", roff(pageName(c.Parent())))
		}
		fmt.Fprintf(p, "\\fB%s\\fR(1) for the global options and the exit codes\n", c.Root().Name())
	}
}

// item writes an item of a list, and before the first one the title of the section. The tag is in roff.
func (p *page) item(index int, title, tag, text string) {
	if index == 0 {
		fmt.Fprintf(p, ".SH %s\n", title)
	}
	fmt.Fprintf(p, ".TP\n%s\n%s\n", tag, roff(text))
}

func (p *page) section(title, text string) {
	for i, b := range blocks(text) {
		if i == 0 {
			fmt.Fprintf(p, ".SH %s\n", title)
		} else {
			p.WriteString(".PP\n")
		}
		body := roff(strings.Join(b.lines, "\n"))
		if b.verbatim {
			body = ".RS 2\n.nf\n" + body + "\n.fi\n.RE"
		}
		p.WriteString(body + "\n")
	}
}

// roff escapes text. Hyphens and quotes stay ASCII, so that a command can be copied from the page.
func roff(text string) string {
	var out strings.Builder
	last := '\n'
	for _, r := range text {
		switch escape := roffEscapes[r]; {
		case escape != "":
			out.WriteString(escape)
		case r == '.' && last == '\n':
			out.WriteString(`\&.`)
		case r > '~':
			fmt.Fprintf(&out, `\[u%04X]`, r)
		default:
			out.WriteRune(r)
		}
		last = r
	}
	return out.String()
}

var roffEscapes = map[rune]string{'\\': `\e`, '-': `\-`, '\'': `\(aq`, '"': `\(dq`, '`': `\(ga`, '^': `\(ha`, '~': `\(ti`}
