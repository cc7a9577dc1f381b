package cluster

import (
	"bufio"
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/cli/jobs"
	"printq/cmd/printq/internal/tail"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/connect"
	"printq/internal/texts/spreadsheet"
	"printq/node/audit"
)

// logFlags are the flags of printq log.
type logFlags struct {
	from, hash  string
	position    string
	printer     string
	job         uint64
	user, types string
	people      bool
	period      jobs.PeriodFlags
	follow      bool
	verify      bool
}

func LogCmd(a *cli.App) *cobra.Command {
	var f logFlags
	c := &cobra.Command{
		Use:   "log",
		Short: "Show the audit log",
		Long: `Show the audit log as one JSON object per line, exactly as every member stores it. Use -o csv for a
spreadsheet. Dates and times in flags are in local time.

Use --follow to stream new lines. The command switches to another member if its member fails or is
cut off. Once the stream has started, the command keeps retrying through any outage, and reports the
outage on standard error.

Use --position FILE to resume where the previous run stopped. --from then applies only if FILE does
not exist yet. After a crash, the command may repeat the last lines, but never skips a line.

To resume without a position file, set --from to your last line's seq plus 1, and --hash to that
line's hash. If a rollback or restore has removed that line, the command exits with code 5 and tells
you where to resume. The command makes the same check whenever it reconnects.

Use --verify to recompute the hash chain and compare all members in --server, up to the newest line
on any member. The line count and the last hash go to standard error. The command exits with code 1
at the first difference.`,
		Example: `  printq log --from 1200
  printq log --follow --printer office
  printq log --follow --from beginning --position audit.position >> audit.ndjson
  printq log --job 17 --type document-read,reprint
  printq log --user ana --people --since yesterday --until today -o csv
  printq log --verify --server a:8631,b:8631,c:8631 > audit.ndjson`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return printLog(c.Context(), a, f) },
	}
	p := c.Flags()
	p.StringVar(&f.from, "from", "", "start at line `SEQ`, or at the beginning (default beginning; with --follow, the end)")
	p.StringVar(&f.hash, "hash", "", "fail unless the line before --from has this `HASH`")
	p.StringVar(&f.position, "position", "", "save the position in `FILE`, and resume from there")
	p.BoolVarP(&f.follow, "follow", "f", false, "show new lines as they are committed")
	p.BoolVar(&f.verify, "verify", false, "verify the hash chain, and check that all members have the same log")
	p.StringVarP(&f.printer, "printer", "p", "", "show only lines about `PRINTER`, which may be a pattern such as ward4-*")
	p.Uint64Var(&f.job, "job", 0, "show only lines about job `ID`")
	p.StringVar(&f.user, "user", "", "show only actions by `USER`, and lines about that user or their jobs; takes a user name, login or full name")
	p.BoolVar(&f.people, "people", false, "show only actions by people and their programs, including anonymous actions")
	p.StringVar(&f.types, "type", "", "show only lines of `TYPE,...`, such as document-read")
	f.period.Register(c, "show only lines")
	c.AddCommand(newLogSettingsCmd(a))
	return c
}

func printLog(ctx context.Context, a *cli.App, f logFlags) error {
	if f.verify && (f.printer != "" || f.job != 0) {
		return cli.Usage("--verify needs all lines: leave out --printer and --job")
	}
	if f.verify && (f.user+f.types != "" || f.people || f.period != jobs.PeriodFlags{}) {
		return cli.Usage("--verify needs all lines: leave out --user, --people, --type, --since and --until")
	}
	if err := f.resume(); err != nil {
		return err
	}
	csv := a.Flags.TakeCSV()
	c, err := a.Client()
	if err != nil {
		return err
	}
	o, err := f.options(ctx, c)
	if err != nil {
		return err
	}
	out := bufio.NewWriter(a.JSONOut())
	defer out.Flush()
	jobs.NotePrinter(ctx, a, c, f.printer)
	noteDeletedLines(ctx, a, c, o.Since)
	write, err := f.writer(out, csv)
	if err != nil {
		return err
	}
	var chain tail.Chain
	servers := 1
	if f.verify && !f.follow {
		servers = len(c.Servers())
		chain, err = tail.Compare(ctx, c, o.From, o.Hash, a.Flags.Timeout, write)
	} else {
		err = c.Tail(connect.WithLogReader(ctx, f.reader(a, out)), o, func(l client.Line) error {
			if f.verify {
				if err := chain.Add(l); err != nil {
					return err
				}
			}
			return write(l)
		})
	}
	if f.follow && ctx.Err() != nil {
		err = nil // following ends with Ctrl-C
	}
	if f.position != "" && (errors.Is(err, client.ErrTrimmed) || errors.Is(err, client.ErrOtherHistory)) {
		return fmt.Errorf("%w; --from counts once you have deleted %s", err, f.position)
	}
	if f.verify && err == nil {
		reportChain(a, chain, servers)
	}
	return err
}

// writer returns the function that writes a line, and at once if the log is followed.
func (f *logFlags) writer(out *bufio.Writer, csv bool) (write func(client.Line) error, err error) {
	write = func(l client.Line) error {
		out.Write(l.JSON)
		return out.WriteByte('\n')
	}
	if csv {
		table := spreadsheet.NewWriter(struct{ io.Writer }{out}) // or else its Flush would flush out
		err = cmp.Or(table.Write(audit.Header()...), table.Flush())
		write = func(l client.Line) error {
			return cmp.Or(table.Write(audit.Row(l.JSON, time.Local)...), table.Flush())
		}
	}
	if each := write; f.follow {
		write = func(l client.Line) error { return cmp.Or(each(l), out.Flush()) }
	}
	return write, err
}

// noteDeletedLines says so if the log no longer goes back to a time. Otherwise it would seem that nothing happened then.
func noteDeletedLines(ctx context.Context, a *cli.App, c *client.Client, since time.Time) {
	if since.IsZero() {
		return
	}
	resp, err := c.Do(ctx, &client.Request{Method: http.MethodHead, Path: "/v1/log", Query: url.Values{"order": {"newest"}}})
	if err != nil {
		return // the search will fail, too
	}
	resp.Body.Close()
	if kept, err := time.Parse(time.RFC3339, resp.Header.Get(api.HeaderKeptSince)); err == nil && since.Before(kept) {
		fmt.Fprintf(a.Stderr, "printq: the log has lines only since %s: older ones were deleted\n", kept.Local().Format("2006-01-02 15:04"))
	}
}

func reportChain(a *cli.App, chain tail.Chain, servers int) {
	if chain.Count == 0 {
		fmt.Fprintln(a.Stderr, "0 lines")
		return
	}
	fmt.Fprintf(a.Stderr, "%d lines verified on %d members: seq %d to %d, hash %s\n", chain.Count, servers, chain.First, chain.Seq, chain.Hash)
	if chain.First != 1 {
		fmt.Fprintf(a.Stderr, "lines before seq %d were not checked: compare the hash of that line with one that you kept\n", chain.First)
	}
}

// options returns which lines to print.
func (f *logFlags) options(ctx context.Context, c *client.Client) (o client.TailOptions, err error) {
	p, err := f.period.Parse()
	if err != nil {
		return o, err
	}
	if f.follow && !p.Until.IsZero() {
		return o, cli.Usage("--follow has no end: leave out --until")
	}
	o = client.TailOptions{
		Hash: f.hash, Follow: f.follow, Printer: f.printer, Job: f.job, Since: p.Since, Until: p.Until, User: f.user, People: f.people, Type: f.types,
	}
	if _, err := hex.DecodeString(f.hash); f.hash != "" && (err != nil || len(f.hash) != len(tail.Start)) {
		return o, cli.Usage("--hash must be the 64 hexadecimal digits of a line's hash, got %q", f.hash)
	}
	switch {
	case f.from != "" && f.from != "beginning":
		if o.From, err = strconv.ParseUint(f.from, 10, 63); err != nil || o.From == 0 {
			return o, cli.Usage("--from must be a number from 1, or beginning, got %q", f.from)
		}
	case f.hash != "":
		return o, cli.Usage("--hash needs --from SEQ: the seq of the line with that hash, plus 1")
	case f.from == "" && f.follow && p.Since.IsZero():
		v, err := c.Cluster(ctx)
		o.From, o.Hash = v.Seq+1, v.Chain
		return o, err
	}
	return o, nil
}
