// Package usage has the command that reports what was printed.
package usage

import (
	"context"
	"net/http"
	"net/url"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/node/audit"
)

// A request is what the flags ask for.
type request struct {
	since, until, month, tz                            string
	by, printer, user, person, account, location, site string
}

// Cmd returns the command usage.
func Cmd(a *cli.App) *cobra.Command {
	var r request
	c := &cobra.Command{
		Use: "usage", Short: "Report jobs, pages and sheets by user, printer, location, site, account or day",
		Long: `Report what was printed in a period. The default period is the current month. Use -o csv for a
spreadsheet.

TIME can be ` + audit.PeriodForms + `.

  CONFIRMED   sides and labels that are known to have printed
  SENT        sides and labels that were sent but not confirmed
  UNKNOWN     jobs whose pages cannot be counted

Auditors and administrators see all jobs. Operators see the jobs on their printers, and other users
see their own jobs. If the audit log does not cover the whole period, a warning says what is
missing.`,
		Example: `  printq usage --month last --by user
  printq usage --since 2026-11-01 --until 2026-12-01 -p 'ward4-*'
  printq usage --month 2026-11 --by account -o csv > november.csv`,
		Args: cobra.NoArgs,
	}
	p := c.Flags()
	p.StringVar(&r.since, "since", "", "start the report at `TIME` (default the start of the month)")
	p.StringVar(&r.until, "until", "", "count up to, but not including, `TIME` (default the end of today)")
	p.StringVar(&r.month, "month", "", "report on one `MONTH`: last, this, or a month such as 2026-11")
	p.StringVar(&r.tz, "tz", "", "time `ZONE` for dates and days, such as Europe/Berlin (default this machine's time zone)")
	p.StringVar(&r.by, "by", "printer", "group the report by `KIND`: user, printer, location, site, account or day")
	p.StringVarP(&r.printer, "printer", "p", "", "count only the printer `NAME`, which may be a pattern such as 'ward4-*'")
	p.StringVar(&r.user, "user", "", "count only the jobs of `NAME`: a login, a full name or an id")
	p.StringVar(&r.person, "person", "", "like --user, but match everyone called `NAME`, ignoring accents")
	p.StringVar(&r.account, "account", "", "count only jobs whose job-account-id is `ACCOUNT`")
	p.StringVar(&r.location, "location", "", "count only pages printed at `LOCATION`")
	p.StringVar(&r.site, "site", "", "count only pages printed at the site `NAME`")
	c.RunE = func(c *cobra.Command, _ []string) error { return r.run(c.Context(), a) }
	return c
}

// reportTime is how much longer than for other requests a server may take.
const reportTime = 5 * time.Second

func (r *request) run(ctx context.Context, a *cli.App) error {
	format := a.Flags.Output
	switch format {
	case "csv":
		a.Flags.Output = "table" // the client knows only the formats that all commands have
	case "table", "json", "ndjson":
	default:
		return cli.Usage("--output must be table, csv, json or ndjson, got %q", format)
	}
	zone, err := r.zone(a)
	if err != nil {
		return err
	}
	query, err := r.query(time.Now().In(zone))
	if err != nil {
		return err
	}
	c, err := a.Client()
	if err != nil {
		return err
	}
	u := new(api.Usage)
	err = c.Call(ctx, &client.Request{Method: http.MethodGet, Path: "/v1/usage", Query: query, Wait: reportTime}, nil, u)
	if err != nil {
		return err
	}
	a.Hint("From %s until %s, in %s:", stamp(u.Since, zone), stamp(u.Until, zone), zone)
	err = write(a, format, u)
	var list api.Printers
	listed := r.printer != "" && c.Get(ctx, "/v1/printers", nil, &list) == nil
	for _, note := range append(notes(u, zone), r.noMatch(u, list.Printers, listed)...) {
		tell(a, note)
	}
	a.NoteAliases(list.Printers, r.printer, "note: this leaves out what was printed under a former name, which may be %s", nil)
	return err
}

func (r *request) query(now time.Time) (url.Values, error) {
	p, err := r.period(now)
	if err != nil {
		return nil, err
	}
	q := url.Values{"by": {r.by}}
	p.AddTo(q)
	for name, value := range map[string]string{
		"tz": r.tz, "printer": r.printer, "user": r.user, "person": r.person, "account": r.account, "location": r.location, "site": r.site,
	} {
		if value != "" {
			q.Set(name, value)
		}
	}
	return q, nil
}
