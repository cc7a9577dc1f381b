package queue

import (
	"bytes"
	"crypto/sha256"
	"maps"
	"slices"
	"strings"

	"printq/queue/queuepb"
)

// The roles. An access token or a group can have a role for all printers ("submit"), for one printer ("submit:labels"), or for all
// printers whose names have a prefix ("submit:ward4-*").
const (
	RoleSubmit  = "submit"
	RoleOperate = "operate"
	RoleAdmin   = "admin"
	RoleAudit   = "audit"
)

// RoleMetrics may read the metrics and nothing else. It cannot be limited to printers.
const RoleMetrics = "metrics"

// Roles lists the roles that apply to printers. Together they have every right.
var Roles = []string{RoleSubmit, RoleOperate, RoleAdmin, RoleAudit}

// Administrator is the user name of anybody who can read a member's files. Commands on the member's host act under this name without an
// access token, so no token may have the name.
const Administrator = "administrator"

// An accessToken says who a client is and what it may do.
type accessToken struct {
	record
	AccessToken
	shared *AccessToken // an immutable copy for Access; reset to nil when the token changes
}

func (a *accessToken) bucket() Bucket { return AccessTokens }

func (a *accessToken) key() []byte { return number(a.Id) }

func (t *transition) addToken(m *queuepb.AddToken) error {
	if err := t.checkToken(m); err != nil {
		return err
	}
	a := &accessToken{AccessToken: AccessToken{
		Id: t.nextAccessToken, Sha256: bytes.Clone(m.Sha256), Name: m.Name, Roles: sortedSet(m.Roles), Expires: m.Expires, By: t.origin.By, Made: t.time,
	}}
	t.nextAccessToken++
	t.accessTokens[a.Id] = a
	t.tokenChanged(a)
	t.writeToken("token-added", a, a.Roles, m.Cause)
	return nil
}

func (t *transition) checkToken(m *queuepb.AddToken) error {
	switch {
	case len(m.Sha256) != sha256.Size:
		return refuse("sha256", sha256.Size, len(m.Sha256))
	case !isTokenName(m.Name):
		return refuse("token-name", m.Name, maxTokenName)
	case m.Name == Administrator:
		return refuse("token-name-taken", m.Name)
	case len(m.Roles) == 0 || len(m.Roles) > maxRoles:
		return refuse("token-roles", maxRoles, len(m.Roles))
	case m.Expires < 0:
		return refuse("negative", "expires")
	case m.Expires != 0 && m.Expires <= t.time:
		return refuse("token-expired", stamp(m.Expires))
	case len(t.accessTokens) >= maxTokens:
		return refuse("too-many-tokens", len(t.accessTokens))
	}
	for _, a := range t.accessTokens {
		if bytes.Equal(a.Sha256, m.Sha256) {
			return refuse("token-exists", a.Id)
		}
	}
	for _, a := range t.accessTokens { // a second loop, so that the map's order cannot choose the refusal
		if m.UniqueName && a.Name == m.Name {
			return refuse("token-name-in-use", m.Name)
		}
	}
	for _, role := range m.Roles {
		if err := t.checkRole(role); err != nil {
			return err
		}
	}
	return nil
}

// isTokenName reports whether name consists of 1 to maxTokenName letters, digits and the characters . _ - @ +. It must begin with a
// letter, because a number would be mistaken for a token's ID.
func isTokenName(name string) bool {
	letter := func(c byte) bool { return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' }
	for _, c := range []byte(name) {
		if !letter(c) && (c < '0' || c > '9') && strings.IndexByte("._-@+", c) < 0 {
			return false
		}
	}
	return name != "" && len(name) <= maxTokenName && letter(name[0])
}

// checkRole checks that a role is valid. If the role is for a single printer, that printer must exist.
func (t *transition) checkRole(text string) error {
	role, printer, one := strings.Cut(text, ":")
	switch {
	case text == RoleMetrics && t.version >= defaultsVersion:
	case !slices.Contains(Roles, role):
		return refuse("role", text)
	case strings.Contains(printer, "*") && t.version >= peopleVersion:
		if checkPrinterName(strings.TrimSuffix(printer, "*")) != nil {
			return refuse("role-pattern", text)
		}
	case one && t.printers[printer] == nil:
		return refuse("no-printer", printer)
	}
	return nil
}

// rolesIn returns the roles that a command gives or takes.
func rolesIn(c *queuepb.Command) []string {
	switch b := c.GetBody().(type) {
	case *queuepb.Command_ChangeRole:
		return []string{b.ChangeRole.GetRole()}
	case *queuepb.Command_ChangeGroupRole:
		return []string{b.ChangeGroupRole.GetRole()}
	}
	return c.GetAddToken().GetRoles()
}

func (t *transition) revokeToken(m *queuepb.RevokeToken) error {
	a, err := t.findToken(m.Token)
	if err != nil {
		return err
	}
	t.dropToken(a)
	t.writeToken("token-revoked", a, nil, m.Cause)
	return nil
}

// changeRole gives a token a role or takes it away. Changing a role for all printers does not change the roles for single printers, or
// vice versa.
func (t *transition) changeRole(m *queuepb.ChangeRole) error {
	a, err := t.findToken(m.Token)
	if err != nil {
		return err
	}
	has := slices.Contains(a.Roles, m.Role)
	switch {
	case m.Take && !has:
		return refuse("role-not-given", a.Id, a.Name, m.Role)
	case !m.Take && has:
		return nil
	case !m.Take && len(a.Roles) >= maxRoles:
		return refuse("token-roles", maxRoles, len(a.Roles)+1)
	}
	if m.Take {
		t.takeRole(a, m.Role, m.Cause)
		return nil
	}
	if err := t.checkRole(m.Role); err != nil {
		return err
	}
	a.Roles = sortedSet(append(a.Roles, m.Role))
	t.tokenChanged(a)
	t.writeToken("role-given", a, []string{m.Role}, m.Cause)
	return nil
}

func (t *transition) takeRole(a *accessToken, role string, c *queuepb.Cause) {
	a.Roles = slices.DeleteFunc(a.Roles, func(r string) bool { return r == role })
	t.tokenChanged(a)
	t.writeToken("role-taken", a, []string{role}, c)
}

// endRoles revokes all roles for a printer that is being removed, so that they do not apply to a later printer with the same name.
func (t *transition) endRoles(p *printer, c *queuepb.Cause) {
	for _, id := range slices.Sorted(maps.Keys(t.accessTokens)) {
		a := t.accessTokens[id]
		for _, role := range slices.Clone(a.Roles) {
			if strings.HasSuffix(role, ":"+p.Name) {
				t.takeRole(a, role, c)
			}
		}
	}
	t.endGroupRoles(p, c)
}

func (t *transition) findToken(id uint64) (*accessToken, error) {
	if a := t.accessTokens[id]; a != nil {
		return a, nil
	}
	return nil, refuse("no-token", id)
}

func (t *transition) tokenChanged(a *accessToken) {
	a.shared, t.access = nil, nil
	t.touch(a)
}

func (t *transition) dropToken(a *accessToken) {
	delete(t.accessTokens, a.Id)
	t.access = nil
	t.erase(a)
}

func (t *transition) writeToken(kind string, a *accessToken, roles []string, c *queuepb.Cause) {
	t.begin(kind, "", 0)
	t.num("id", a.Id)
	t.str("name", a.Name)
	t.strs("roles", roles)
	if kind == "token-added" && a.Expires != 0 {
		t.str("expires", stamp(a.Expires))
	}
	t.cause(c)
	t.end()
}

// dueTokens returns the tokens that have expired, at most limit.
func (s *State) dueTokens(at int64, limit int) (due []uint64) {
	for id, a := range s.accessTokens {
		if a.Expires != 0 && a.Expires <= at {
			due = append(due, id)
		}
	}
	slices.Sort(due)
	return due[:min(limit, len(due))]
}

func (t *transition) expireTokens(ids []uint64) (done []uint64) {
	for _, id := range ids {
		if a := t.accessTokens[id]; a != nil && a.Expires != 0 && a.Expires <= t.time {
			t.dropToken(a)
			done = append(done, id)
		}
	}
	return done
}

func sortedSet(list []string) []string {
	list = slices.Clone(list)
	slices.Sort(list)
	return slices.Compact(list)
}

// readDocument writes the audit log line that records who has read a job's document.
func (t *transition) readDocument(m *queuepb.ReadDocument) error {
	j := t.find(m.Job)
	if j == nil {
		return refuse("no-job", m.Job)
	}
	t.begin("document-read", j.printer.Name, j.Id)
	t.cause(m.Cause)
	t.end()
	return nil
}
