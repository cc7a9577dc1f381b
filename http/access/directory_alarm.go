package access

import (
	"context"

	"printq/internal/wait"
)

// outageAlarms has the cause and the remedy for each [Code] of an unavailable directory.
var outageAlarms = map[string]string{
	"unreachable":   "no server of the directory answers: check the servers in --ldap and the network",
	"untrusted":     "the directory's certificate is not trusted: renew it, or correct --ldap-ca",
	"misconfigured": "the directory refuses the service account or shows it no accounts: check --ldap-user and --ldap-password-file",
}

// WatchDirectory pings the directory until the context ends, so that its alarm begins and ends though nobody signs in.
func (g *Gate) WatchDirectory(ctx context.Context) {
	for g.directory != nil && wait.Sleep(ctx, retryTime) == nil {
		g.DirectoryProblem(ctx)
	}
}

// Alarms returns a sentence if access waits for a confirmation after a restore, and another if this member cannot use its directory.
// It does not wait for the directory.
func (g *Gate) Alarms() (alarms []string) {
	if g.node.Access().Unconfirmed() != 0 {
		alarms = append(alarms, unconfirmedText)
	}
	if g.directory == nil {
		return alarms
	}
	code := g.outage.Load()
	if code == nil {
		return alarms
	}
	return append(alarms, "nobody can sign in with a directory account here, because "+outageAlarms[*code]+"; printq sign-in check has the details")
}
