package access

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

// The kinds of refusals. Their texts say what is missing and who can give it.
var (
	// ErrSignIn means that the client has to identify itself.
	ErrSignIn = errors.New("sign in")
	// ErrDenied means that the client may not do this.
	ErrDenied = errors.New("not allowed")
	// ErrForbidden is an ErrDenied that no role would change.
	ErrForbidden = fmt.Errorf("%w by any role", ErrDenied)
	// ErrThrottled is an ErrSignIn after too many wrong passwords. [RetryAfter] says how long it lasts.
	ErrThrottled = fmt.Errorf("%w later", ErrSignIn)
	// ErrUnavailable means that the directory cannot check a password now.
	ErrUnavailable = errors.New("the directory is unavailable")
)

type refusal struct {
	kind  error
	text  string
	code  string
	cause error // of the directory; clients are not told
	wait  time.Duration
}

func (r *refusal) Error() string { return r.text }
func (r *refusal) Unwrap() error { return r.kind }

func refuse(kind error, format string, args ...any) error { return refuseAs("", kind, format, args...) }

func refuseAs(code string, kind error, format string, args ...any) error {
	return &refusal{kind: kind, code: code, text: fmt.Sprintf(format, args...)}
}

// Code returns the keyword for the reason why a person could not sign in, such as "password"; empty for any other error.
func Code(err error) string {
	if r, ok := errors.AsType[*refusal](err); ok {
		return r.code
	}
	return ""
}

// RetryAfter returns how long an ErrThrottled lasts; 0 for any other error.
func RetryAfter(err error) time.Duration {
	if r, ok := errors.AsType[*refusal](err); ok {
		return r.wait
	}
	return 0
}

// roleOf is the role that a right asks for.
var roleOf = map[Right]string{
	Look: queue.RoleSubmit, Print: queue.RoleSubmit, Continue: queue.RoleSubmit, Own: queue.RoleOperate, Read: queue.RoleAdmin,
	Operate: queue.RoleOperate, Watch: queue.RoleOperate, Admin: queue.RoleAdmin, Audit: queue.RoleAudit, Answer: queue.RoleOperate,
	Sent: queue.RoleOperate, Trace: queue.RoleOperate, Scrape: queue.RoleMetrics,
}

// Enter checks a request as soon as it arrives, by what its address says. An empty printer means that it is about none,
// or that only a job is named, whose printer is not known yet; then a right that depends on the job is checked later.
func (g *Gate) Enter(c *Caller, right Right, printer string) error {
	if err := c.checkPlain(printer); err != nil || c.mayHave(right, printer) {
		return err
	}
	return c.denied(roleOf[right], printer)
}

func (c *Caller) mayHave(right Right, printer string) bool {
	at := cmp.Or(printer, somewhere)
	switch right {
	case Anybody:
		return true
	case Look:
		return c.MayLook()
	case Print, Continue:
		return c.has(queue.RoleSubmit, at)
	case Own:
		return c.Name != "" && c.has(queue.RoleSubmit, somewhere) || c.has(queue.RoleOperate, at)
	case Sent:
		return c.mayHave(Own, printer) || c.has(queue.RoleSubmit, somewhere)
	case Trace:
		return c.mayHave(Answer, printer) || c.has(queue.RoleAudit, at)
	case Answer:
		return c.mayHave(Own, printer) || c.has(queue.RoleAdmin, at)
	case Read:
		return c.Name != "" && !c.onlyScrapes() && !c.unconfirmed() || c.all
	case Operate:
		return c.has(queue.RoleOperate, at)
	case Watch:
		return c.has(queue.RoleOperate, somewhere) || c.has(queue.RoleAdmin, somewhere) || c.has(queue.RoleAudit, somewhere)
	case Admin, Audit:
		return c.has(roleOf[right], printer)
	case Scrape:
		return c.has(queue.RoleMetrics, everywhere) || c.has(queue.RoleAudit, everywhere)
	}
	return false
}

// denied says which role is missing, and who can give it.
func (c *Caller) denied(role, printer string) error {
	switch {
	case c.unconfirmed() && (role != queue.RoleSubmit || len(c.roles) == 0):
		return errUnconfirmed
	case c.Name == "" && (c.Via == queue.ViaLPD || c.Via == queue.ViaRaw) && role != queue.RoleSubmit:
		return refuse(ErrForbidden, "nobody can prove over %s who they are: use the command printq instead", c.Via)
	case c.Name == "" && (c.Via == queue.ViaLPD || c.Via == queue.ViaRaw):
		return refuse(ErrForbidden, "clients at %s may not print there: %s", c.Addr, c.howToAllow(printer, ""))
	case c.plain:
		return refuse(ErrSignIn, "this needs the role %s, and nobody can sign in without TLS: use ipps://", role)
	case c.Name == "" && c.local && role == queue.RoleSubmit:
		return refuse(ErrSignIn, "local programs need permission to print: sign in (printq login) with an access token, or %s", c.howToAllow(printer, ""))
	case c.Name == "" && c.people:
		return refuse(ErrSignIn, "this needs the role %s: sign in (printq login) with your user name and password, or with an access token", role)
	case c.Name == "":
		return refuse(ErrSignIn, "this needs the role %s: sign in (printq login) with an access token, which an administrator makes with printq token new NAME --role %[1]s", role)
	}
	switch {
	case printer == everywhere && role == queue.RoleOperate: // nothing needs that role for all printers
		role += ":PRINTER"
	case printer == everywhere || printer == somewhere:
	case c.rules.HasPrinter(printer):
		role += ":" + printer
	case role != queue.RoleAdmin && c.MayLook(): // a role for one printer cannot make it
		return &queue.Refusal{Code: "no-printer", Values: []string{printer}}
	}
	if c.session.person != "" {
		return refuse(ErrDenied, "%s does not have the role %s, which this needs: an administrator gives it with printq grant --group GROUP %[2]s", c.title(), role)
	}
	return refuse(ErrDenied, "%s does not have the role %s, which this needs: an administrator gives it with printq grant %[1]s %[2]s", c.Name, role)
}

// howToAllow says how the caller's address gets the right to print. Clients have the unspecified address if a load balancer on
// this host knows no other than loopback, so allowing it would admit them all.
func (c *Caller) howToAllow(printer, flags string) string {
	if c.Addr.IsUnspecified() {
		return "connect to the load balancer from an address other than loopback, which an administrator can allow"
	}
	if printer == everywhere || printer == somewhere {
		printer = "PRINTER"
	}
	return fmt.Sprintf("an administrator allows it with printq printer allow %s %s%s", printer, c.Addr, flags)
}

// Allow checks a command for the caller of the context, and writes into it who makes it. It also replaces any token in the
// command's texts, because the commands of all protocols pass here.
func (g *Gate) Allow(ctx context.Context, cmd *queuepb.Command) error {
	c := From(ctx)
	c.redactTokens(reflect.ValueOf(cmd), nil, 0)
	o := subjectOf(cmd)
	right := commands[reflect.TypeOf(o.message)]
	if right == Anybody {
		return nil
	}
	var err error
	switch {
	case g.endsCheck(c, cmd):
	case right == Sent:
		cmd.AsSender, err = g.allowSent(ctx, c, o)
	case cmd.GetReprint() != nil:
		cmd.GetReprint().AsOperator, err = g.allowReprint(ctx, c, o)
	default:
		err = g.allowSubject(ctx, c, right, o)
	}
	if err != nil {
		return err
	}
	c.sign(cmd)
	return nil
}

// endsCheck reports whether a command cancels a check, for a caller who may start one there.
func (g *Gate) endsCheck(c *Caller, cmd *queuepb.Command) bool {
	if cmd.GetCancel() == nil {
		return false
	}
	j, err := g.node.Job(cmd.GetCancel().Job)
	return err == nil && j.ChecksDevice != 0 && g.Enter(c, Admin, j.Printer) == nil
}

func (g *Gate) allowSubject(ctx context.Context, c *Caller, right Right, o subject) error {
	switch {
	case right == Never:
		return refuse(ErrForbidden, "only members make such a command")
	case c.all && (right != Read || g.insecure):
		return nil
	case o.job == 0:
		return cmp.Or(g.Enter(c, right, o.printer), g.enterRoute(c, right, o))
	}
	if err := g.Enter(c, right, ""); err != nil { // before it learns whether there is such a job
		return err
	}
	j, err := g.job(ctx, o.job)
	if err != nil {
		return err
	}
	if err := g.allowJob(ctx, c, right, j, o.why); err != nil {
		return err
	}
	if j.Joined != nil && o.reachesParts() {
		if err := g.allowParts(ctx, c, right, j); err != nil {
			return err
		}
	}
	to := cmp.Or(o.printer, j.Printer)
	switch {
	case o.prints:
		return g.Enter(c, Print, to)
	case to != j.Printer:
		return g.Enter(c, right, to)
	}
	return nil
}

// CheckJob checks a right that depends on a job, for the caller of the context.
func (g *Gate) CheckJob(ctx context.Context, right Right, j *queue.Job) error {
	c := From(ctx)
	if c.all {
		return nil
	}
	return g.allowJob(ctx, c, right, j, "")
}

// allowJob checks a right that depends on the job.
func (g *Gate) allowJob(ctx context.Context, c *Caller, right Right, j *queue.Job, why string) error {
	if err := c.checkPlain(j.Printer); err != nil {
		return err
	}
	if right != Look && c.unconfirmed() && j.Id < c.rules.Unconfirmed() {
		return errUnconfirmed
	}
	switch right {
	case Look:
		return nil
	case Sent:
		return g.allowSender(ctx, c, j)
	case Continue:
		if c.owns(j.Owner) || j.Owner == "" && c.has(queue.RoleSubmit, j.Printer) {
			return nil
		}
		return refuse(ErrForbidden, "job %d belongs to somebody else, who alone can add documents to it", j.Id)
	case Trace:
		if c.MayAudit(j.Printer) {
			return nil
		}
		fallthrough
	case Answer:
		if c.has(queue.RoleAdmin, j.Printer) {
			return nil
		}
		fallthrough
	case Own:
		if c.owns(j.Owner) && c.has(queue.RoleSubmit, somewhere) || c.has(queue.RoleOperate, j.Printer) {
			return nil
		}
		role := queue.RoleOperate + ":" + j.Printer
		if right == Trace {
			role = queue.RoleAudit + ":" + j.Printer + " or " + role
		}
		return refuse(ErrDenied, "job %d does not belong to %s: whoever has the role %s can do this", j.Id, c.title(), role)
	case Read:
		return g.mayRead(ctx, c, j, why)
	}
	return g.Enter(c, right, j.Printer)
}

// mayRead checks who may have a job's document: its owner, and an administrator with a reason; for a page, see OfPage.
func (g *Gate) mayRead(ctx context.Context, c *Caller, j *queue.Job, why string) error {
	switch {
	case c.unconfirmed():
		return errUnconfirmed
	case g.insecure, c.owns(j.Owner), c.resolves(ctx, j), why != "" && c.choosesReprint(ctx, j):
		return nil
	case c.Name == "":
		return c.denied(queue.RoleAdmin, j.Printer)
	case !c.has(queue.RoleAdmin, j.Printer):
		return refuse(ErrForbidden, "the document of job %d does not belong to %s: only its owner, and an administrator with a reason, can have it", j.Id, c.title())
	case why == "":
		return refuse(ErrForbidden, "the document of job %d belongs to somebody else: say why you need it (--why REASON, or ?why=REASON), which the log will keep", j.Id)
	}
	return nil
}

// job returns a job, also if it was made through another member just now.
func (g *Gate) job(ctx context.Context, id uint64) (*queue.Job, error) {
	if j, err := g.node.Job(id); err == nil {
		return j.Job, nil
	}
	if _, err := g.node.Barrier(ctx); err != nil {
		return nil, err
	}
	j, err := g.node.Job(id)
	if err != nil {
		return nil, err
	}
	return j.Job, nil
}
