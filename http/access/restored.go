package access

import (
	"slices"
	"strings"

	"printq/queue"
)

// A restore brings back the tokens, sessions and roles that were revoked after the backup. Until an administrator on a member's host
// has confirmed them, whoever signs in can only submit, act on the jobs submitted since, and read the metrics.

const unconfirmedText = "the cluster was restored, so access tokens and people can only submit jobs until an administrator has checked them: " +
	"run printq token confirm on a member's machine"

var errUnconfirmed = refuse(ErrDenied, unconfirmedText)

// unconfirmed reports whether the caller is signed in, but has limited rights until an administrator confirms them.
func (c *Caller) unconfirmed() bool { return c.rules.Unconfirmed() != 0 && c.Name != "" && !c.all }

// setRoles gives a caller that has a name those of its roles that count now.
func (c *Caller) setRoles(roles []string) {
	if c.unconfirmed() {
		roles = slices.DeleteFunc(slices.Clone(roles), func(given string) bool {
			role, _, _ := strings.Cut(given, ":")
			return role != queue.RoleSubmit && role != queue.RoleMetrics
		})
	}
	c.roles = roles
}
