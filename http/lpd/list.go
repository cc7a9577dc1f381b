package lpd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"printq/http/access"
	"printq/http/intake"
	"printq/http/tcpserver"
	"printq/internal/memlimit"
	"printq/internal/texts"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// maxListed is the maximum number of jobs that one command lists or removes. If there are more, its answer says so.
const maxListed = 500

var live = []queue.JobState{queue.Pending, queue.Held, queue.Processing, queue.Stopped}

// state lists the printer's unfinished jobs in the format of BSD's lpq.
func (n *session) state(ctx context.Context, c command) error {
	jobs, more, err := n.jobs(ctx, c)
	if err != nil {
		return err
	}
	p, err := n.options.Node.Printer(n.printer)
	if err != nil {
		return refuse("%w", err)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s is %s\n", n.printer, condition(p))
	jobs = slices.DeleteFunc(jobs, func(j ranked) bool { return len(c.list) > 0 && !named(c.list, j.JobStatus) })
	switch {
	case len(jobs) == 0:
		b.WriteString("no entries\n")
	case c.code == longState:
		for _, j := range jobs {
			j.long(&b)
		}
	default:
		fmt.Fprintf(&b, "%-7s%-11s%-8s%-38s%s\n", "Rank", "Owner", "Job", "Files", "Total Size")
		for _, j := range jobs {
			fmt.Fprintf(&b, "%-6s %-10.10s %-7d %-37.37s %d bytes\n", j.rank, clean(j.User), j.Id, clean(j.Name), j.Bytes)
		}
	}
	if more {
		fmt.Fprintf(&b, "more than %d jobs: older ones are left out, and ranks count only the newest; printq jobs lists all\n", maxListed)
	}
	_, err = io.WriteString(n.Conn, b.String())
	return err
}

// condition describes the state of the printer.
func condition(p *node.PrinterStatus) string {
	switch {
	case p.PausedBy() != "":
		return clean(queue.PauseWords(p.Route.Pause)) + ": new jobs will wait"
	case p.Route.OnlyHolds:
		return "only holds the jobs of people who have signed in"
	case len(p.Devices) == 0:
		return "without a device: new jobs will wait"
	}
	for _, d := range p.Devices {
		if !queue.Blocking(d.Reason) {
			return "ready"
		}
	}
	return "waiting: " + cmp.Or(clean(queue.PlainDetail(p.Devices[0].Detail)), queue.Trouble(p.Devices[0].Reason), p.Devices[0].Reason)
}

// clean removes what a terminal would act on: line breaks, other control characters, and marks that change the direction
// of text.
func clean(s string) string {
	return tcpserver.Text([]byte(texts.Remove(s, func(r rune) bool { return unicode.Is(unicode.Bidi_Control, r) })))
}

// A ranked job has a position in the queue: "active", "1st", "held".
type ranked struct {
	*node.JobStatus
	rank string
}

func (j ranked) long(b *strings.Builder) {
	fmt.Fprintf(b, "\n%-40s [job %d]\n", clean(j.User)+": "+j.rank, j.Id)
	g := queue.ProgressOf(j.Job)
	fmt.Fprintf(b, "        %-32s %d bytes, %d of %d out\n", clean(j.Name), j.Bytes, g.Out, g.Total)
	if j.Waits != "" {
		fmt.Fprintf(b, "        %s\n", clean(j.Waits))
	}
}

// jobs returns the unfinished jobs: first those that are printing, then the waiting ones in the order in which they
// will print. If more is set, older waiting jobs are left out, unless the list names them.
func (n *session) jobs(ctx context.Context, c command) (_ []ranked, more bool, _ error) {
	ctx, cancel := context.WithTimeout(ctx, n.options.CommitTimeout)
	defer cancel()
	if _, err := n.options.Node.Barrier(ctx); err != nil {
		return nil, false, refuse("%w: try again, or ask another member", err)
	}
	n.listing = memlimit.Reservation{Pool: &n.listings, Bytes: maxListed * memlimit.ListedJob}
	if err := n.listing.Wait(ctx); err != nil {
		return nil, false, refuse("%w", err)
	}
	found, more, err := n.findJobs(access.From(ctx), c)
	if err != nil {
		return nil, false, refuse("%w", err)
	}
	for _, j := range found {
		c.claiming(access.From(ctx), j.Job).Hide(j.Job)
	}
	slices.SortFunc(found, func(a, b *node.JobStatus) int {
		return cmp.Or(cmp.Compare(group(a), group(b)), cmp.Compare(intake.PaperOrder(a), intake.PaperOrder(b)), cmp.Compare(b.Priority, a.Priority), cmp.Compare(a.Id, b.Id))
	})
	jobs, place := make([]ranked, len(found)), 0
	for i, j := range found {
		switch group(j) {
		case 0:
			jobs[i] = ranked{j, "active"}
		case 1:
			place++
			jobs[i] = ranked{j, ordinal(place)}
		default:
			jobs[i] = ranked{j, "held"}
		}
	}
	return jobs, more, nil
}

// findJobs returns the newest unfinished jobs and, if there are more, as many of the older ones that print or that the list names.
func (n *session) findJobs(caller *access.Caller, c command) (found []*node.JobStatus, more bool, err error) {
	f := node.JobFilter{Printer: n.printer, States: live, Limit: maxListed + 1}
	if found, err = n.options.Node.Jobs(f); len(found) <= maxListed {
		return found, false, err
	}
	f.Before, f.Limit = found[maxListed-1].Id, maxListed
	f.Visible = func(j *queue.Job) bool {
		s := &node.JobStatus{Job: j}
		return group(s) == 0 || slices.Contains(c.list, strconv.FormatUint(j.Id, 10)) || c.claiming(caller, j).Sees(j) && named(c.list, s)
	}
	older, err := n.options.Node.Jobs(f)
	return append(found[:maxListed], older...), true, err
}

// claiming returns the caller as it asks about a job. lpq does not say who runs it, so it claims to be each user that it lists.
func (c command) claiming(caller *access.Caller, j *queue.Job) *access.Caller {
	if c.code == removeJobs || !slices.Contains(c.list, j.User) {
		return caller
	}
	user := *caller
	user.For = j.User
	return &user
}

// group orders jobs: printing, waiting, held.
func group(j *node.JobStatus) int {
	switch queue.JobState(j.State) {
	case queue.Processing, queue.Stopped:
		return 0
	case queue.Pending:
		return 1
	}
	return 2
}

func ordinal(n int) string {
	suffix := "th"
	if n%100 < 11 || n%100 > 13 {
		switch n % 10 {
		case 1:
			suffix = "st"
		case 2:
			suffix = "nd"
		case 3:
			suffix = "rd"
		}
	}
	return strconv.Itoa(n) + suffix
}

// named reports whether the list has the job's number or user.
func named(list []string, j *node.JobStatus) bool {
	return slices.Contains(list, strconv.FormatUint(j.Id, 10)) || j.User != "" && slices.Contains(list, j.User)
}

// owns reports whether the user of this client sent the job, as far as can be known: it came from the same address and for
// the same name. Nobody has verified the name, so no name has more rights than others, not even root. With --insecure the
// job's key is not hidden, and tells this too.
func (n *session) owns(caller *access.Caller, j *node.JobStatus) bool {
	return caller.Sent(j.Job) || caller.For == j.User && strings.HasPrefix(j.Key, keysOf(n.Host()))
}

// remove cancels the listed jobs, or the active one if there is no list, if they are the user's own.
func (n *session) remove(ctx context.Context, c command) error {
	access.From(ctx).For = texts.RedactTokens(tcpserver.Text([]byte(c.agent))) // as its jobs have it
	jobs, more, err := n.jobs(ctx, c)
	if err != nil {
		return err
	}
	seen := map[uint64]bool{} // devices: without a list, only the first job of each is meant
	for _, j := range jobs {
		if len(c.list) > 0 && !named(c.list, j.JobStatus) || len(c.list) == 0 && (j.rank != "active" || seen[j.Device]) {
			continue
		}
		seen[j.Device] = true
		result := "removed"
		if !n.owns(access.From(ctx), j.JobStatus) {
			result = "not removed: it is not a job of " + c.agent + " from " + n.Host()
		} else if err := n.cancel(ctx, j.Id, c.agent); err != nil {
			result = "not removed: " + err.Error()
		}
		if _, err := fmt.Fprintf(n.Conn, "job %d %s\n", j.Id, clean(result)); err != nil {
			return err
		}
	}
	if more && len(c.list) > 0 {
		_, err = fmt.Fprintf(n.Conn, "more than %d jobs: older ones may be left\n", maxListed)
	}
	return err
}

func (n *session) cancel(ctx context.Context, id uint64, agent string) error {
	ctx, cancel := context.WithTimeout(ctx, n.options.CommitTimeout)
	defer cancel()
	cause := &queuepb.Cause{For: tcpserver.Text([]byte(agent)), Why: "lprm from " + n.Host()}
	_, err := n.options.Node.Propose(ctx, &queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: id, Cause: cause}}}, nil)
	return err
}
