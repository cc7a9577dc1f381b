package people

import (
	"context"
	"fmt"
	nethttp "net/http"
	"slices"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/http/rest/view"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// whoAmI answers with who the server takes the client for.
func (h *Handler) whoAmI(w *call.Response, r *nethttp.Request) error {
	q := call.ParseQuery(r, "consistency")
	if q.Err != nil {
		return q.Err
	}
	if !q.Stale() && h.hasSignedOut(r.Context()) {
		caller, err := h.CallerOf(whoAmIPath, r)
		if err != nil {
			return err
		}
		r = r.WithContext(access.With(r.Context(), caller))
	}
	who := h.callerFor(r)
	who.Servers = h.Servers(r)
	return w.JSON(nethttp.StatusOK, who)
}

func (h *Handler) callerFor(r *nethttp.Request) api.Caller {
	c := access.From(r.Context())
	who := api.Caller{Name: c.Name, FullName: c.FullName, Roles: append([]string{}, c.Roles()...), Via: c.Via.String(), Insecure: h.Access.Insecure()}
	if c.Addr.IsValid() {
		who.From = c.Addr.String()
	}
	if c.Name != "" {
		who.Members = h.memberAddresses()
	}
	return who
}

func (h *Handler) tokens(w *call.Response, r *nethttp.Request) error {
	if err := h.Read(w, r, call.ParseQuery(r, "consistency")); err != nil {
		return err
	}
	list := api.AccessTokens{Tokens: []api.AccessToken{}}
	for _, t := range h.node.Access().Tokens() {
		list.Tokens = append(list.Tokens, h.accessTokenOf(t))
	}
	return w.JSON(nethttp.StatusOK, list)
}

func (h *Handler) accessTokenOf(t *queue.AccessToken) api.AccessToken {
	a := api.AccessToken{ID: t.Id, Name: t.Name, Roles: append([]string{}, t.Roles...), By: t.By, Made: view.TimeOf(t.Made)}
	a.ByName = queue.NameOf(h.node.Access().Person(t.By))
	if t.Expires != 0 {
		a.Expires = view.TimeOf(t.Expires)
	}
	return a
}

// addToken makes a token. Its secret is only in this answer: the queue keeps a hash.
func (h *Handler) addToken(w *call.Response, r *nethttp.Request) error {
	var body api.NewToken
	cause, err := h.ReadCause(w, r, &body, &body.Cause)
	if err != nil {
		return err
	}
	authority, err := h.AwaitAuthority(r.Context())
	if err != nil {
		return err
	}
	if !body.Rotate {
		if err := h.checkNameFree(r.Context(), body.Name); err != nil {
			return err
		}
	}
	for i, role := range body.Roles {
		body.Roles[i] = h.RoleNamed(role)
	}
	token := access.NewToken()
	hash := token.Hash()
	m := &queuepb.AddToken{Sha256: hash[:], Name: body.Name, Roles: body.Roles, Cause: cause}
	if !body.Expires.IsZero() {
		if m.Expires, err = unixNano(body.Expires); err != nil {
			return err
		}
	}
	cmd := &queuepb.Command{Body: &queuepb.Command_AddToken{AddToken: m}}
	m.UniqueName = !body.Rotate // a simultaneous request may also have passed checkNameFree
	if queue.VersionOf(cmd) > h.node.Access().Version() {
		m.UniqueName = false
	}
	answer, err := h.proposeRoles(r.Context(), cmd)
	if err != nil {
		return err
	}
	w.At = answer.Position
	made := h.node.Access().Token(hash)
	if made == nil {
		return fmt.Errorf("%w: the access token was revoked at once", call.ErrNotShown)
	}
	shown := h.accessTokenOf(made)
	shown.Token = token.WithAuthority(authority.Hash())
	return w.JSON(nethttp.StatusCreated, shown)
}

// checkNameFree refuses a name that would give a new token another token's jobs. Jobs outlive a token that is revoked or expires.
func (h *Handler) checkNameFree(ctx context.Context, name string) error {
	const advice = `choose another name. To replace the token of the same person or program, use printq token new --rotate ("rotate": true in the API)`
	if name == "" || name == queue.Administrator { // the queue refuses these names, which have jobs without a token
		return nil
	}
	if _, err := h.Barrier(ctx); err != nil {
		return err
	}
	if slices.ContainsFunc(h.node.Access().Tokens(), func(t *queue.AccessToken) bool { return t.Name == name }) {
		return call.Impossible("an access token named %s exists, and the new token could read its documents: %s", name, advice)
	}
	owned := func(j *queue.Job) bool { return j.Owner == name }
	jobs, err := h.node.Jobs(node.JobFilter{User: name, Visible: owned, Limit: 1, Context: ctx})
	if len(jobs) > 0 {
		return call.Impossible("jobs of an earlier access token named %s are still kept, and the new token could read them: %s", name, advice)
	}
	return err
}

// unixNano returns a time as the queue keeps it: in nanoseconds, which reach to the year 2262.
func unixNano(t time.Time) (int64, error) {
	if t.Before(time.Unix(0, 1)) || t.Year() > 2261 {
		return 0, call.Invalid("expires must be a time from 1970 to 2261, got %s", t.Format(time.RFC3339))
	}
	return t.UnixNano(), nil
}

func (h *Handler) revokeToken(w *call.Response, r *nethttp.Request) error {
	var body api.Cause
	err := h.proposeForToken(w, r, &body, &body, func(id uint64, c *queuepb.Cause) *queuepb.Command {
		return &queuepb.Command{Body: &queuepb.Command_RevokeToken{RevokeToken: &queuepb.RevokeToken{Token: id, Cause: c}}}
	})
	if err == nil {
		w.WriteHeader(nethttp.StatusNoContent)
	}
	return err
}

// confirmAccess gives tokens and people their rights back after a restore.
func (h *Handler) confirmAccess(w *call.Response, r *nethttp.Request) error {
	var body api.Cause
	cause, err := h.ReadCause(w, r, &body, &body)
	if err != nil {
		return err
	}
	answer, err := h.proposeRoles(r.Context(), &queuepb.Command{Body: &queuepb.Command_ConfirmAccess{ConfirmAccess: &queuepb.ConfirmAccess{Cause: cause}}})
	if err != nil {
		return err
	}
	w.At = answer.Position
	w.WriteHeader(nethttp.StatusNoContent)
	return nil
}

// changeRole gives a token a role or takes it away, and answers with the token.
func (h *Handler) changeRole(w *call.Response, r *nethttp.Request) error {
	var body api.ChangeRole
	var id uint64
	err := h.proposeForToken(w, r, &body, &body.Cause, func(token uint64, c *queuepb.Cause) *queuepb.Command {
		id = token
		return &queuepb.Command{Body: &queuepb.Command_ChangeRole{
			ChangeRole: &queuepb.ChangeRole{Token: id, Role: h.RoleNamed(body.Role), Take: body.Take, Cause: c},
		}}
	})
	if err != nil {
		return err
	}
	for _, t := range h.node.Access().Tokens() {
		if t.Id == id {
			return w.JSON(nethttp.StatusOK, h.accessTokenOf(t))
		}
	}
	return fmt.Errorf("%w: access token %d was revoked at once", call.ErrNotShown, id)
}

// proposeForToken commits a command about the token that the path names. It decodes the request into body, a struct that
// contains cause.
func (h *Handler) proposeForToken(w *call.Response, r *nethttp.Request, body any, cause *api.Cause, command func(id uint64, c *queuepb.Cause) *queuepb.Command) error {
	id, err := call.ParseNumber("the token's id", r.PathValue("token"), 1, call.MaxNumber)
	if err != nil {
		return err
	}
	c, err := h.ReadCause(w, r, body, cause)
	if err != nil {
		return err
	}
	answer, err := h.proposeRoles(r.Context(), command(id, c))
	w.At = answer.Position
	return err
}

// proposeRoles commits a command about roles, which may need a cluster version that is not in force yet.
func (h *Handler) proposeRoles(ctx context.Context, cmd *queuepb.Command) (node.Answer, error) {
	if err := h.CheckVersion(ctx, queue.VersionOf(cmd)); err != nil {
		return node.Answer{}, err
	}
	return h.Propose(ctx, cmd, nil)
}
