package people

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	nethttp "net/http"
	"slices"
	"strings"
	"time"

	"printq/http/access/directory"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/http/rest/view"
	"printq/queue"
	"printq/queue/queuepb"
)

// lookupTimeout is how long an administrator waits for the directory.
const lookupTimeout = 20 * time.Second

// people lists those who have signed in, by name.
func (h *Handler) people(w *call.Response, r *nethttp.Request) error {
	q := call.ParseQuery(r, "consistency", "find", "limit")
	find, limit := directory.Fold(q.Text("find")), int(q.Number("limit", 1, call.MaxList, call.DefaultList))
	if err := h.Read(w, r, q); err != nil {
		return err
	}
	type named struct {
		name string
		*queue.Person
	}
	var found []named
	rules := h.node.Access()
	for p := range rules.People() {
		switch name, login := directory.Fold(queue.NameOf(p)), directory.Fold(p.Account.Login); {
		case find != "" && (p.Id == find || login == find):
			found = append(found, named{"", p}) // first, so that the limit does not cut it off
		case strings.Contains(name, find) || strings.Contains(login, find):
			found = append(found, named{name, p})
		}
	}
	slices.SortFunc(found, func(a, b named) int { return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.Id, b.Id)) })
	list := api.People{People: []api.Person{}, More: len(found) > limit}
	for _, p := range found[:min(limit, len(found))] {
		list.People = append(list.People, personOf(rules, p.Person))
	}
	return w.JSON(nethttp.StatusOK, list)
}

func personOf(rules *queue.Access, p *queue.Person) api.Person {
	a := p.GetAccount()
	person := api.Person{
		ID: p.GetId(), Source: a.GetSource(), Subject: a.GetSubject(), Login: a.GetLogin(), Name: queue.NameOf(p),
		Groups: append([]string{}, rules.WithRoles(a.GetGroups())...), Roles: append([]string{}, rules.RolesOf(a.GetGroups())...),
		Disabled: a.GetDisabled(), Blocked: p.GetBlocked(),
	}
	if p.GetUpdated() != 0 {
		person.Updated = view.TimeOf(p.Updated)
	}
	return person
}

// recordedPerson returns the one person who has an id or a user name. A disabled account gives way to another of its name.
func recordedPerson(rules *queue.Access, name string) (*queue.Person, error) {
	if p := rules.Person(name); p != nil {
		return p, nil
	}
	var enabled, disabled []string
	for p := range rules.People() {
		switch {
		case directory.Fold(p.Account.Login) != directory.Fold(name):
		case p.Account.Disabled:
			disabled = append(disabled, p.Id)
		default:
			enabled = append(enabled, p.Id)
		}
	}
	ids := enabled
	if len(ids) == 0 {
		ids = disabled
	}
	slices.Sort(ids)
	switch len(ids) {
	case 0:
		return nil, &queue.Refusal{Code: "no-person", Values: []string{name}}
	case 1:
		return rules.Person(ids[0]), nil
	}
	return nil, call.Invalid("%d people have the user name %q: name one by its id, such as %s, which printq person list shows", len(ids), name, ids[0])
}

// personToBlock returns the id of whoever has a user name in the directory now, and records them if they have never signed in. A
// record under that name may be somebody else's, who had it before. Only if the directory cannot tell does that record count.
func (h *Handler) personToBlock(ctx context.Context, name string) (string, error) {
	gate := h.Access
	if gate.Directory() == nil || strings.HasPrefix(name, queue.PersonPrefix) {
		return h.personNamed(ctx, name)
	}
	limited, cancel := context.WithTimeout(ctx, lookupTimeout/4) // a block must not wait for the directory
	defer cancel()
	account, err := gate.Directory().Find(limited, name)
	if err != nil {
		id, unknown := h.personNamed(ctx, name)
		if errors.Is(unknown, queue.ErrNoPerson) && !errors.Is(err, directory.ErrNoAccount) {
			return "", fmt.Errorf("%w, and %v", unknown, err)
		}
		return id, unknown
	}
	p := gate.Describe(account)
	if other, err := recordedPerson(h.node.Access(), name); err == nil && other.Id != p.Id && other.Account.Source != directory.LDAP {
		return "", call.Invalid("%q is %s in the directory and %s at the OpenID provider: block each by its id", name, p.Id, other.Id)
	}
	return p.Id, gate.Record(ctx, p.Account)
}

func (h *Handler) personNamed(_ context.Context, name string) (string, error) {
	p, err := recordedPerson(h.node.Access(), name)
	return p.GetId(), err
}

func (h *Handler) blockPerson(w *call.Response, r *nethttp.Request) error {
	return h.actPerson(w, r, h.personToBlock, func(id string, c *queuepb.Cause) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_BlockPerson{BlockPerson: &queuepb.BlockPerson{Person: id, Cause: c}}}
	})
}

func (h *Handler) unblockPerson(w *call.Response, r *nethttp.Request) error {
	return h.actPerson(w, r, h.personNamed, func(id string, c *queuepb.Cause) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_BlockPerson{BlockPerson: &queuepb.BlockPerson{Person: id, End: true, Cause: c}}}
	})
}

func (h *Handler) signOutPerson(w *call.Response, r *nethttp.Request) error {
	return h.actPerson(w, r, h.personNamed, func(id string, c *queuepb.Cause) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_SignOutPerson{SignOutPerson: &queuepb.SignOutPerson{Person: id, Cause: c}}}
	})
}

// actPerson commits a command about the person that the path names, and answers with the person.
func (h *Handler) actPerson(w *call.Response, r *nethttp.Request, find func(context.Context, string) (string, error), command func(string, *queuepb.Cause) *queuepb.Command) error {
	var body api.Cause
	cause, err := h.ReadCause(w, r, &body, &body)
	if err != nil {
		return err
	}
	if err := cmp.Or(call.CheckText("person", r.PathValue("person")), h.Read(w, r, call.ParseQuery(r))); err != nil {
		return err
	}
	id, err := find(r.Context(), r.PathValue("person"))
	if err != nil {
		return err
	}
	answer, err := h.Propose(r.Context(), command(id, cause), nil)
	if err != nil {
		return err
	}
	w.At = answer.Position
	rules := h.node.Access()
	return w.JSON(nethttp.StatusOK, personOf(rules, rules.Person(id)))
}
