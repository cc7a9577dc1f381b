package cluster

import (
	"bufio"
	"context"
	"encoding/hex"
	"fmt"
	"strconv"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/tail"
	"printq/http/client"
)

// logFlags are the flags of printq log.
type logFlags struct {
	from, hash string
	printer    string
	job        uint64
	follow     bool
	verify     bool
}

func LogCmd(a *cli.App) *cobra.Command {
	var f logFlags
	c := &cobra.Command{
		Use:   "log",
		Short: "Print the committed job log",
		Long: `Print the committed job log, one JSON object per line, byte for byte as every member has it.

With --verify, recompute the chain of hashes and compare all servers in --server, up to the newest line that any of them
has. The number of lines and the last hash go to standard error. The first difference ends the command with exit code 1.

To resume, give the seq of your last line plus 1 in --from, and its hash in --hash. If the cluster was rolled back or restored
and lacks that line, the command ends with exit code 5 and says where to go on. It checks the same when it reconnects.`,
		Example: `  printq log --from 1200
  printq log --follow --printer office
  printq log --verify --server a:8631,b:8631,c:8631 > audit.ndjson`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return printLog(c.Context(), a, f) },
	}
	p := c.Flags()
	p.StringVar(&f.from, "from", "", "start at line `SEQ`, or at the beginning (default beginning; with --follow, the end)")
	p.StringVar(&f.hash, "hash", "", "fail unless the line before --from has this `HASH`")
	p.BoolVarP(&f.follow, "follow", "f", false, "print new lines as they are committed")
	p.BoolVar(&f.verify, "verify", false, "check the chain of hashes, and that all servers agree")
	p.StringVarP(&f.printer, "printer", "p", "", "print only lines about `PRINTER`")
	p.Uint64Var(&f.job, "job", 0, "print only lines about job `ID`")
	c.AddCommand(newLogSettingsCmd(a))
	return c
}

func printLog(ctx context.Context, a *cli.App, f logFlags) error {
	if f.verify && (f.printer != "" || f.job != 0) {
		return cli.Usage("--verify needs all lines: leave out --printer and --job")
	}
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
	write := func(l client.Line) error { return f.write(out, l) }
	var chain tail.Chain
	servers := 1
	if f.verify && !f.follow {
		servers = len(c.Servers())
		chain, err = tail.Compare(ctx, c, o.From, o.Hash, a.Flags.Timeout, write)
	} else {
		err = c.Tail(ctx, o, func(l client.Line) error {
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
	if f.verify && err == nil {
		reportChain(a, chain, servers)
	}
	return err
}

// write writes a line, and at once if the log is followed.
func (f *logFlags) write(out *bufio.Writer, l client.Line) error {
	out.Write(l.JSON)
	err := out.WriteByte('\n')
	if f.follow && err == nil {
		err = out.Flush()
	}
	return err
}

func reportChain(a *cli.App, chain tail.Chain, servers int) {
	if chain.Count == 0 {
		fmt.Fprintln(a.Stderr, "0 lines")
		return
	}
	fmt.Fprintf(a.Stderr, "%d lines verified on %d servers: seq %d to %d, hash %s\n", chain.Count, servers, chain.First, chain.Seq, chain.Hash)
	if chain.First != 1 {
		fmt.Fprintf(a.Stderr, "lines before seq %d were not checked: compare the hash of that line with one that you kept\n", chain.First)
	}
}

// options returns which lines to print.
func (f *logFlags) options(ctx context.Context, c *client.Client) (o client.TailOptions, err error) {
	o = client.TailOptions{Hash: f.hash, Follow: f.follow, Printer: f.printer, Job: f.job}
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
	case f.from == "" && f.follow:
		v, err := c.Cluster(ctx)
		o.From, o.Hash = v.Seq+1, v.Chain
		return o, err
	}
	return o, nil
}
