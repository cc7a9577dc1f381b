package cluster

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/cli/jobs"
	"printq/cmd/printq/internal/cli/printers"
	"printq/http/api"
	"printq/queue"
)

// The screen that the status is to fit on. Longer lines are not cut, since they end with the remedy: they count as wrapped.
const screenRows, screenColumns = 24, 100

// namesShown is how many printers a summary names. So few are not summed up.
const namesShown = 3

// printStatus prints as much detail as fits on the screen, or all of it.
func printStatus(a *cli.App, s *status, all bool) error {
	limit := screenRows
	if all {
		limit = math.MaxInt / 2
	}
	text := s.render(limit)
	for !all && limit > 1 && rows(text) > screenRows {
		limit--
		text = s.render(limit)
	}
	_, err := io.WriteString(a.Stdout, text)
	return err
}

func rows(text string) (n int) {
	for line := range strings.Lines(text) {
		n += 1 + max(0, utf8.RuneCountInString(line)-2)/screenColumns
	}
	return n
}

// render returns the status, with what needs attention first. A section with more than limit entries is summed up.
func (s *status) render(limit int) string {
	var b strings.Builder // which cannot fail
	a := &cli.App{Stdout: &b}
	a.Flags.Output = "table"
	_ = cli.PrintOne(a, nil, func(w io.Writer) { s.facts(w, limit) })
	section := func(title string, lines []string) {
		if len(lines) > 0 {
			fmt.Fprintf(&b, "\n%s:\n", title)
		}
		for _, line := range lines {
			fmt.Fprintln(&b, cli.Printable(line))
		}
	}
	if len(s.Stopped) <= max(limit, namesShown) {
		section("Stopped printers", eachLine(mostWaitingFirst(s.Stopped), stoppedLine))
	} else {
		section("Stopped printers (printq printers --state stopped lists them)", stoppedByCause(s.Stopped, limit+1))
	}
	section("Redirected printers", atMost(printers.RedirectLines(s.printers), limit, "more: printq printers"))
	section("Jobs in doubt", atMost(eachLine(jobs.OnePerQuestion(s.InDoubt), doubtLine), limit, "more: printq jobs --state held"))
	if len(s.Waiting) > max(limit, namesShown) {
		section("Waiting jobs (printq jobs --state pending,held,stopped lists them)", s.waitingByCause())
	} else if len(s.Waiting) > 0 {
		fmt.Fprintln(&b, "\nWaiting jobs:")
		_ = jobs.PrintBriefly(a, s.Waiting)
		if len(s.Waiting) == maxWaiting {
			fmt.Fprintf(&b, "These are the newest %d: printq jobs --state pending,held,stopped --limit N lists more.\n", maxWaiting)
		}
	}
	fmt.Fprintln(&b, "\nMembers:")
	_ = printMembers(a, s.Cluster)
	return b.String()
}

func (s *status) facts(w io.Writer, limit int) {
	v := s.Cluster
	for _, text := range atMost(s.alarms(true), limit+3, "more: printq status --all") {
		cli.Fact(w, "ALARM", text)
	}
	if len(s.Alarms) == 0 {
		cli.Fact(w, "alarms", "none")
	}
	if v.OthersLeader != 0 {
		cli.Fact(w, "leader", fmt.Sprintf("member %d, according to member %d, whose printers and jobs may be out of date", v.OthersLeader, v.ID))
	} else {
		cli.Fact(w, "leader", leader(v))
	}
	cli.Fact(w, "fault tolerance", s.reserve())
	cli.Fact(w, "backup", backupAge(v.Backup, time.Now()))
	cli.Fact(w, "sites", s.siteSummary)
	if !v.OldestWaiting.IsZero() {
		cli.Fact(w, "waiting", "the oldest job came "+ago(time.Since(v.OldestWaiting)))
	}
	if v.VersionHeld || v.NextVersion != 0 || v.Version != 0 && limit > 1 {
		cli.Fact(w, "version", clusterVersion(v))
	}
	if limit > 1 { // the last resort, since nobody needs these to mend anything
		cli.Fact(w, "cluster", v.Cluster)
		cli.Fact(w, "log", fmt.Sprintf("line %d, hash %s", v.Seq, cli.OrDash(v.Chain)))
		cli.Fact(w, "applied", fmt.Sprintf("%d of %d entries, term %d", v.Applied, v.Commit, v.Term))
	}
}

// reserve says how many more members may fail.
func (s *status) reserve() string {
	v := s.Cluster
	var voters int
	var unheard []string
	var unfit, behind []uint64
	for _, m := range v.Members {
		if m.Voter {
			voters++
		}
		if m.Voter && m.Unfit {
			unfit = append(unfit, m.ID)
		}
		if m.Voter && m.Behind {
			behind = append(behind, m.ID)
		}
		if m.Voter && isDown(v, m) {
			unheard = append(unheard, m.HTTP)
		}
	}
	switch {
	case len(v.Members) == 0:
		return "not known: this member has not started yet"
	case v.Tolerates < 0 && len(unheard) > voters/2 && len(s.views) < voters:
		const unknown = "not known: nothing prints, unless the others work together"
		if unheard = slices.DeleteFunc(unheard, func(address string) bool { return address == "" }); len(unheard) == 0 { // they were never heard
			return unknown
		}
		return unknown + "; ask them: printq status --server " + strings.Join(unheard, ",")
	case v.Tolerates < 0 && len(behind) >= -v.Tolerates:
		return fmt.Sprintf("none: printing is waiting for %s to catch up", membersNamed(behind))
	case v.Tolerates == 0 && len(behind) > 0:
		return fmt.Sprintf("none: if another member fails, printing waits for %s to catch up", membersNamed(behind))
	case v.Tolerates < 0:
		return fmt.Sprintf("too few members are up and connected: nothing prints without %d more", -v.Tolerates)
	case len(v.Members) == 1:
		return "none: one member is a valid setup, but failover and replication need three"
	case v.Tolerates == 0:
		return "none: if another member fails, nothing prints"
	case len(unfit) > 0:
		return fmt.Sprintf("%d more may fail without losing the quorum, but %s may be unable to print", v.Tolerates, membersNamed(unfit))
	}
	return fmt.Sprintf("%d more may fail, and printing goes on", v.Tolerates)
}

func stoppedLine(p *api.Printer) string {
	if p.RedirectTo != "" && !p.Paused { // the trouble is that of the destination
		return fmt.Sprintf("%s, redirected to %s: %s", p.Name, p.RedirectTo, printers.PrinterWhy(p))
	}
	return p.Name + ": " + printers.PrinterWhy(p)
}

func doubtLine(j *api.Job) string {
	return fmt.Sprintf("job %d on %s: %s", j.ID, cmp.Or(j.PrintsAt, j.Printer), jobs.Doubt(j))
}

func eachLine[T any](list []T, line func(*T) string) (lines []string) {
	for i := range list {
		lines = append(lines, line(&list[i]))
	}
	return lines
}

// atMost returns the first lines, and says how many others there are.
func atMost(lines []string, limit int, others string) []string {
	if len(lines) <= limit+1 {
		return lines
	}
	return append(lines[:limit:limit], fmt.Sprintf("and %d %s", len(lines)-limit, others))
}

// A group is some printers, and how many of their jobs are meant.
type group struct {
	printers []*api.Printer
	jobs     int
}

func (g *group) add(p *api.Printer, jobs int) {
	g.printers, g.jobs = append(g.printers, p), g.jobs+jobs
}

// names returns the first names, of the printers at which most jobs wait.
func (g *group) names() string {
	slices.SortStableFunc(g.printers, byMostWaiting)
	return cli.FirstNames(eachLine(g.printers, func(p **api.Printer) string { return (*p).Name }), namesShown)
}

func byMostWaiting(a, b *api.Printer) int { return b.Pending + b.Stopped - a.Pending - a.Stopped }

func mostWaitingFirst(printers []api.Printer) []api.Printer {
	return slices.SortedStableFunc(slices.Values(printers), func(a, b api.Printer) int { return byMostWaiting(&a, &b) })
}

func troubleOf(p *api.Printer) string { return cmp.Or(queue.Trouble(p.Reason), p.Reason) }

// stoppedByCause returns a line for each trouble of stopped printers, first the one that holds up most jobs. The limit never hides
// one that holds up any.
func stoppedByCause(printers []api.Printer, limit int) []string {
	var groups []group
	for i := range printers {
		p := &printers[i]
		at := slices.IndexFunc(groups, func(g group) bool { return troubleOf(g.printers[0]) == troubleOf(p) })
		if at < 0 {
			at, groups = len(groups), append(groups, group{})
		}
		groups[at].add(p, p.Pending+p.Stopped)
	}
	slices.SortStableFunc(groups, func(a, b group) int { return cmp.Or(b.jobs-a.jobs, len(b.printers)-len(a.printers)) })
	for limit < len(groups) && groups[limit].jobs > 0 {
		limit++
	}
	lines := eachLine(groups, func(g *group) string {
		if len(g.printers) == 1 {
			return stoppedLine(g.printers[0])
		}
		return g.names() + ": " + g.cause() + g.cure()
	})
	return atMost(lines, limit, "other causes")
}

// cause returns the words with which the explanations of all printers begin, or else their trouble.
func (g *group) cause() string {
	gist := func(p *api.Printer) string {
		why := printers.StoppedWhy(p)
		if place, rest, _ := strings.Cut(why, ": "); strings.HasPrefix(place, "at site ") {
			why = rest
		}
		if p.Reason == "other" { // the first words may only name a request
			return why
		}
		return why[:strings.IndexAny(why+":", ":;")]
	}
	hosts := slices.DeleteFunc(slices.Clone(g.printers), func(p *api.Printer) bool { return p.PrintsAt != "" && p.Reason != "" && !p.Paused })
	if len(hosts) == 0 {
		hosts = g.printers
	}
	first := hosts[0]
	switch {
	case !slices.ContainsFunc(hosts, func(p *api.Printer) bool { return gist(p) != gist(first) }):
		return gist(first)
	case first.Reason == "" || first.Reason == "other":
		return "various causes"
	}
	return troubleOf(first)
}

// cure returns the end of the group's line: what to do at each printer, if that is the same for all.
func (g *group) cure() string {
	cure := printers.Cure(g.printers[0])
	if cure == "" || slices.ContainsFunc(g.printers, func(p *api.Printer) bool { return printers.Cure(p) != cure }) {
		return ""
	}
	return ": " + cure
}

// waitingByCause counts all waiting jobs, of which only the newest were listed.
func (s *status) waitingByCause() (lines []string) {
	var stopped, paused, held, queued group
	add := func(g *group, p *api.Printer, jobs int) {
		if jobs > 0 {
			g.add(p, jobs)
		}
	}
	for i := range s.printers {
		p := &s.printers[i]
		add(&held, p, p.Held)
		switch {
		case isStopped(p), p.OnlyHolds:
			add(&stopped, p, p.Pending+p.Stopped)
		case p.Paused, p.PausedBy != "":
			add(&paused, p, p.Pending+p.Stopped)
		default:
			add(&stopped, p, p.Stopped) // at one device of a pool
			add(&queued, p, p.Pending)
		}
	}
	for _, c := range []struct {
		group
		why string
	}{{stopped, "on stopped printers:"}, {paused, "on paused printers:"}, {held, "held, on"}, {queued, "behind other jobs, on"}} {
		if c.jobs > 0 {
			lines = append(lines, fmt.Sprintf("%d %s %s", c.jobs, c.why, c.names()))
		}
	}
	return lines
}
