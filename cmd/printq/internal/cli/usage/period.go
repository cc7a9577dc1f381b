package usage

import (
	"cmp"
	"os"
	"strings"
	"time"

	"printq/cmd/printq/internal/cli"
	"printq/node/audit"
)

// period returns the period of the flags. The server chooses an end that is open.
func (r *request) period(now time.Time) (audit.Period, error) {
	if r.month == "" {
		p, err := audit.ParsePeriod(r.since, r.until, now)
		if err != nil {
			return p, cli.Usage("--%v", err)
		}
		return p, nil
	}
	if r.since != "" || r.until != "" {
		return audit.Period{}, cli.Usage("give either --month, or --since and --until")
	}
	year, month, _ := now.Date()
	switch t, err := time.Parse("2006-01", r.month); {
	case err == nil:
		year, month, _ = t.Date()
	case r.month == "last":
		month--
	case r.month != "this":
		return audit.Period{}, cli.Usage("--month must be last, this, or such as 2026-11, got %q", r.month)
	}
	return audit.Period{Since: audit.StartOfDay(year, month, 1, now.Location()), Until: audit.StartOfDay(year, month+1, 1, now.Location())}, nil
}

// zone returns the time zone of dates, and sets r.tz to its name, by which the server divides the period into days.
func (r *request) zone(a *cli.App) (*time.Location, error) {
	if r.tz != "" {
		zone, err := audit.Zone(r.tz)
		if err != nil {
			return nil, cli.Usage("--%v", err)
		}
		return zone, nil
	}
	link, _ := os.Readlink("/etc/localtime")
	if name := zoneName(cmp.Or(a.Getenv("TZ"), link)); name != "" {
		r.tz = name
		return audit.Zone(name)
	}
	if name, _ := time.Now().Zone(); name != "UTC" && (r.by == "day" || r.month == "" && r.since == "") {
		tell(a, "warning: this machine's time zone has no known name, so days and months begin in UTC: give --tz, such as Europe/Berlin")
	}
	return time.Local, nil
}

// zoneName returns the IANA name in a value of TZ or in the path of a zone file, or "" if there is none.
func zoneName(text string) string {
	name := strings.TrimPrefix(text, ":")
	if _, file, ok := strings.Cut(name, "zoneinfo/"); ok {
		name = strings.TrimPrefix(file, "posix/")
	}
	if _, err := audit.Zone(name); err != nil {
		return ""
	}
	return name
}
