package people

import (
	"context"
	"errors"
	"fmt"
	nethttp "net/http"
	"slices"
	"strings"

	"printq/http/access"
	"printq/http/access/directory"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/queue"
)

// A provider signs browsers in with OpenID Connect.
type provider interface {
	// method returns its name, and why it cannot be used now. Anybody may ask, so it has to be cheap.
	method(ctx context.Context) api.SignInMethod
	// check tests its set-up for an administrator.
	check(r *nethttp.Request) []directory.Step
}

// signInMethods tells the sign-in page what to offer, and what is wrong.
func (h *Handler) signInMethods(w *call.Response, r *nethttp.Request) error {
	if q := call.ParseQuery(r); q.Err != nil {
		return q.Err
	}
	var methods api.SignInMethods
	if gate := h.Access; gate.Directory() != nil {
		methods.Directory = &api.SignInMethod{Problem: gate.DirectoryProblem(r.Context())}
	}
	if h.provider != nil {
		methods.Provider = new(h.provider.method(r.Context()))
	}
	return w.JSON(nethttp.StatusOK, methods)
}

// signInWithPassword gives a person a session in exchange for a user name and a password.
func (h *Handler) signInWithPassword(w *call.Response, r *nethttp.Request) error {
	var body api.SignIn
	if err := h.ReadJSON(w, r, &body); errors.Is(err, call.ErrInvalid) { // the decoder's text may quote the password
		return call.Invalid(`the body must be {"name": NAME, "password": PASSWORD}, and there must be no query`)
	} else if err != nil {
		return err
	}
	if err := call.CheckDeadline(r); err != nil { // so that the directory does not count a wrong password, either
		return err
	}
	if err := h.Access.SignIn(r.Context(), access.From(r.Context()), body.Name, body.Password); err != nil {
		return err
	}
	if !body.Token {
		return h.answerSession(w, r, true)
	}
	authority, err := h.AwaitAuthority(r.Context())
	if err != nil {
		return err
	}
	session, text, err := h.sessionFor(r)
	if err != nil {
		return err
	}
	session.Token = access.WithAuthority(text, authority.Hash())
	return w.JSON(nethttp.StatusOK, session)
}

// checkSignIn tests this member's set-up, and says which roles somebody would get.
func (h *Handler) checkSignIn(w *call.Response, r *nethttp.Request) error {
	var body api.CheckSignIn
	if err := h.ReadJSON(w, r, &body); err != nil {
		return err
	}
	if err := h.Read(w, r, call.ParseQuery(r)); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), lookupTimeout)
	defer cancel()
	check := api.SignInCheck{OK: true}
	steps := h.setUpSteps(r.WithContext(ctx), body.Groups)
	if body.Name != "" || len(body.Groups) > 0 {
		steps = append(steps, h.personStep(ctx, body, &check))
	}
	for _, step := range steps {
		shown := api.SignInStep{What: step.What, OK: step.Err == nil, Warning: step.Err == nil && step.Warning, Detail: step.Found}
		if step.Err != nil {
			shown.Detail, check.OK = step.Err.Error(), false
		}
		check.Steps = append(check.Steps, shown)
	}
	return w.JSON(nethttp.StatusOK, check)
}

func (h *Handler) setUpSteps(r *nethttp.Request, asked []string) (steps []directory.Step) {
	if d := h.Access.Directory(); d != nil {
		steps = d.Check(r.Context())
		if !slices.ContainsFunc(steps, func(step directory.Step) bool { return step.Err != nil }) {
			steps = slices.Concat(steps, h.missingGroupSteps(r.Context(), asked), h.recordedPeopleSteps(r.Context()))
		}
	}
	if h.provider != nil {
		steps = append(steps, h.provider.check(r)...)
	}
	if len(steps) == 0 {
		steps = []directory.Step{{What: "set-up", Err: errors.New("this member has neither --ldap nor --oidc-issuer, so only access tokens work")}}
	}
	n := len(h.node.Access().Groups())
	groups := directory.Step{What: "groups with roles", Found: fmt.Sprint(n)}
	if n == 0 {
		groups.Err = errors.New("none, so nobody can sign in: give a group a role with printq grant --group GROUP submit")
	}
	return append(steps, groups)
}

// recordedPeopleSteps warns if the directory no longer shows the kind of id by which people are recorded. It looks up one person for
// each form of id.
func (h *Handler) recordedPeopleSteps(ctx context.Context) []directory.Step {
	samples := map[int]string{}
	for p := range h.node.Access().People() {
		if a := p.Account; a.Source == directory.LDAP && !a.Disabled {
			samples[strings.Count(a.Subject, "-")] = a.Subject
		}
	}
	for _, subject := range samples {
		if _, err := h.Access.Directory().Lookup(ctx, subject); errors.Is(err, directory.ErrUnreadable) {
			return []directory.Step{{What: "recorded people", Warning: true, Found: fmt.Sprintf(
				"some would sign in as new people, without their jobs and blocks, because their ids cannot be read: %v", err)}}
		}
	}
	return nil
}

// personStep puts the person that was asked about into a check, and says whether they could sign in.
func (h *Handler) personStep(ctx context.Context, asked api.CheckSignIn, check *api.SignInCheck) directory.Step {
	step := directory.Step{What: "person", Found: "has a role, and is not blocked"}
	account, err := h.accountFor(ctx, asked)
	if err != nil {
		step.Err = err
		return step
	}
	person := personOf(h.node.Access(), h.Access.Describe(account))
	if account.Subject == "" {
		person.ID = ""
	}
	check.Person, check.AllGroups = &person, account.Groups
	switch {
	case person.Blocked:
		step.Err = fmt.Errorf("is blocked: end that with printq person unblock %s", person.ID)
	case len(person.Roles) == 0:
		step.Err = errors.New("cannot sign in, since none of the groups has a role: give one with printq grant --group GROUP submit")
	}
	return step
}

// accountFor returns the account that a check is about. Without a directory, it is what the provider said at the last sign-in.
func (h *Handler) accountFor(ctx context.Context, asked api.CheckSignIn) (directory.Account, error) {
	if len(asked.Groups) > 0 {
		return directory.Account{Login: asked.Name, Groups: asked.Groups}, nil
	}
	if d := h.Access.Directory(); d != nil {
		return d.Find(ctx, asked.Name)
	}
	p, err := recordedPerson(h.node.Access(), asked.Name)
	if errors.Is(err, queue.ErrNoPerson) && h.provider != nil {
		err = fmt.Errorf("%q has not signed in yet, and an OpenID provider cannot be asked about anybody: name the groups with --group", asked.Name)
	}
	a := p.GetAccount()
	return directory.Account{Source: a.GetSource(), Subject: a.GetSubject(), Login: a.GetLogin(), Name: a.GetName(), Groups: a.GetGroups()}, err
}
