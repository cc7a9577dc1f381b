package access

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"
	"google.golang.org/protobuf/proto"

	"printq/http/access/directory"
	"printq/internal/texts"
	"printq/queue"
	"printq/queue/queuepb"
)

const (
	// renewAfter is the age at which a person's record is written again though nothing has changed, so that it does not expire.
	renewAfter = 30 * 24 * time.Hour
	// recordTimeout is how long a sign-in waits for its person to be recorded.
	recordTimeout = 10 * time.Second
)

// GroupName returns the name of a group as the queue keeps it.
func GroupName(name string) string { return directory.Fold(strings.TrimSpace(name)) }

// Describe returns the record that a person would have after signing in with an account now.
func (g *Gate) Describe(a directory.Account) *queue.Person {
	rules := g.node.Access()
	groups := make([]string, len(a.Groups))
	for i, name := range a.Groups {
		groups[i] = GroupName(name)
	}
	a.Subject = subjectFor(rules, a)
	id := queue.PersonID(a.Source, a.Subject)
	known := rules.Person(id)
	return &queue.Person{
		Id: id, Blocked: known.GetBlocked(), Updated: known.GetUpdated(),
		Account: &queuepb.Account{Source: a.Source, Subject: a.Subject, Login: fitName(a.Login), Name: fitName(a.Name), Groups: rules.WithRoles(groups)},
	}
}

// subjectFor returns the subject that a person is recorded by. An existing record keeps its subject.
func subjectFor(rules *queue.Access, a directory.Account) string {
	if a.FormerSubject != "" && rules.Person(queue.PersonID(a.Source, a.FormerSubject)) != nil {
		return a.FormerSubject
	}
	return a.Subject
}

// fitName returns as much of a name as a record holds, on one line.
func fitName(name string) string {
	name = norm.NFC.String(strings.Join(strings.Fields(strings.ToValidUTF8(name, "\uFFFD")), " "))
	return texts.Clip(name, queue.MaxPersonName)
}

// Admit makes the caller the person whose account a provider has just verified, and records that person. A
// refusal is left to [Gate.ProviderFailed] to count.
func (g *Gate) Admit(ctx context.Context, c *Caller, a directory.Account) error {
	s, err := g.admit(ctx, a)
	if err != nil {
		return err
	}
	return g.becomePerson(c, s)
}

// admit returns a new session for an account.
func (g *Gate) admit(ctx context.Context, a directory.Account) (session, error) {
	behind := g.catchUp(ctx) // a role may have been given through another member just now
	p := g.Describe(a)
	known := g.node.Access().Person(p.Id)
	if known == nil && len(g.node.Access().RolesOf(p.Account.Groups)) == 0 { // strangers get no record
		return session{}, cmp.Or(behind, noRole(p))
	}
	if err := g.Record(ctx, p.Account); err != nil {
		return session{}, err
	}
	s := session{person: p.Id, epoch: g.node.Access().Person(p.Id).GetEpoch(), ends: time.Now().Add(SessionTime)}
	if g.directory != nil {
		g.enabled.set(epoch{s.person, s.epoch}, true, RecheckTime)
	}
	return s, nil
}

// Record writes an account into the replicated state, unless it is there already. Only what a directory has said may be passed.
func (g *Gate) Record(ctx context.Context, a *queuepb.Account) error {
	known := g.node.Access().Person(queue.PersonID(a.Source, a.Subject))
	unchanged := proto.Equal(known.GetAccount(), a)
	if unchanged && time.Since(time.Unix(0, known.Updated)) < renewAfter {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	_, err := g.node.Propose(ctx, &queuepb.Command{Body: &queuepb.Command_SetPerson{SetPerson: &queuepb.SetPerson{Account: a}}}, nil)
	if err != nil && !unchanged { // a renewal can wait
		return fmt.Errorf("record who signs in: %w", cmp.Or(noQuorum(err), err))
	}
	return nil
}

// resumePerson makes the caller the person of a session, if the directory still knows them.
func (g *Gate) resumePerson(ctx context.Context, c *Caller, s session) error {
	p := g.node.Access().Person(s.person)
	if p.GetEpoch() < s.epoch { // the session may have begun at another member just now
		if err := g.catchUp(ctx); err != nil {
			return fmt.Errorf("look up who has signed in: %w", err)
		}
		p = g.node.Access().Person(s.person)
	}
	if p.GetEpoch() == s.epoch && g.directory != nil && p.Account.Source == directory.LDAP && !g.isEnabled(ctx, p) {
		return refusalFor(directory.ErrDisabled)
	}
	return g.becomePerson(c, s)
}

// becomePerson gives the caller the name and the roles that the person of a session has now.
func (g *Gate) becomePerson(c *Caller, s session) error {
	rules := g.node.Access()
	p := rules.Person(s.person)
	switch {
	case p.GetBlocked():
		return refuseAs("blocked", ErrSignIn, "an administrator of printq has blocked %q", queue.NameOf(p))
	case p.GetAccount().GetDisabled():
		return refusalFor(directory.ErrDisabled)
	case p == nil || p.Epoch != s.epoch:
		return errSessionEnded
	}
	roles := rules.RolesOf(p.Account.Groups)
	if len(roles) == 0 {
		return noRole(p)
	}
	c.Name = p.Id
	c.FullName = queue.NameOf(p)
	c.rules = rules
	c.setRoles(roles)
	c.session = s
	return nil
}

func noRole(p *queue.Person) error {
	return refuseAs("no-role", ErrDenied,
		"%q is in no group that may use printq: an administrator gives a group a role with printq grant --group GROUP submit", queue.NameOf(p))
}

// refusalFor returns what a client is told about an error of the directory. The details are only for the member's log.
func refusalFor(err error) error {
	r := &refusal{kind: ErrUnavailable, cause: err}
	switch {
	case errors.Is(err, directory.ErrPassword):
		r.kind = ErrSignIn
		r.code = "password"
		r.text = "the user name or the password is wrong"
	case errors.Is(err, directory.ErrPasswordExpired):
		r.kind = ErrSignIn
		r.code = "password-expired"
		r.text = "the password has expired: change it on your computer first"
	case isGone(err):
		r.kind = ErrSignIn
		r.code = "disabled"
		r.text = "the account is disabled in the directory, or was deleted"
	case errors.Is(err, directory.ErrUntrusted):
		r.code, r.text = "untrusted", "passwords cannot be checked, because the directory's certificate is not trusted"+stillWorks
	case errors.Is(err, directory.ErrMisconfigured):
		r.code, r.text = "misconfigured", "passwords cannot be checked, because the directory is not set up correctly"+stillWorks
	default:
		r.code, r.text = "unreachable", "passwords cannot be checked, because the directory does not answer"+stillWorks
	}
	return r
}

const stillWorks = ": printing, open sessions and access tokens still work"

// isGone reports whether the directory has answered that an account may no longer be used.
func isGone(err error) bool {
	return errors.Is(err, directory.ErrDisabled) || errors.Is(err, directory.ErrNoAccount)
}

// isUnavailable reports whether an error of the directory says nothing about the account.
func isUnavailable(err error) bool {
	return err != nil && errors.Is(refusalFor(err), ErrUnavailable)
}
