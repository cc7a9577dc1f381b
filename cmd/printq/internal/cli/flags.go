package cli

import (
	"cmp"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"printq/http/api"
	"printq/internal/connect"
	"printq/internal/texts"
)

// GlobalFlags are the flags of every command that talks to a server.
type GlobalFlags struct {
	server     string
	serverFlag *pflag.Flag
	Timeout    time.Duration
	Output     string
	stale      bool // only readingCommands have this flag
}

func (f *GlobalFlags) Register(root *cobra.Command, getenv func(string) string) {
	server := cmp.Or(getenv("PRINTQ_SERVER"), "127.0.0.1:"+connect.DefaultPort)
	p := root.PersistentFlags()
	p.StringVar(&f.server, "server", server, "connect to the first member in `HOST:PORT,...` that responds; also accepts a local member's data directory (environment: PRINTQ_SERVER)")
	f.serverFlag = p.Lookup("server")
	p.DurationVar(&f.Timeout, "timeout", 30*time.Second, "stop retrying the members after `TIME`")
	p.StringVarP(&f.Output, "output", "o", "table", "output `FORMAT`: table, json or ndjson")
}

// TakeCSV reports whether --output is csv. The commands that can write it call this before [App.Client], which refuses it.
func (f *GlobalFlags) TakeCSV() bool {
	csv := f.Output == "csv"
	if csv {
		f.Output = "table"
	}
	return csv
}

// AcceptDays lets the duration flags of c and of all commands below it take days and weeks.
func AcceptDays(c *cobra.Command) {
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Value.Type() == "duration" {
			f.Value = longDuration{f.Value}
			if f.DefValue == "0s" {
				f.DefValue = "" // no "(default 0s)"
			}
		}
	})
	for _, sub := range c.Commands() {
		AcceptDays(sub)
	}
}

type longDuration struct{ pflag.Value }

// Set implements pflag.Value.
func (v longDuration) Set(text string) error {
	d, err := texts.Duration(text)
	if err != nil {
		return err
	}
	return v.Value.Set(d.String())
}

func KeyFlag(c *cobra.Command, key *string) {
	c.Flags().StringVar(key, "key", "", "idempotency `KEY`: repeating the command with the same key has no further effect (default random)")
}

// CauseFlags adds the flags that say for whom an action is, and why. Both are recorded in the job log.
func (a *App) CauseFlags(c *cobra.Command, cause *api.Cause) {
	c.Flags().StringVar(&cause.For, "for", a.Getenv("USER"), "record in the audit log that you are acting on behalf of `NAME`")
	c.Flags().StringVar(&cause.Why, "why", "", "record `REASON` in the audit log")
}

// GivenFor returns the name in --for of [App.CauseFlags], or "" if the command line does not have that flag.
func GivenFor(c *cobra.Command) string {
	if !c.Flags().Changed("for") {
		return ""
	}
	return c.Flags().Lookup("for").Value.String()
}
