package cli

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"printq/cmd/printq/internal/config"
	"printq/cmd/printq/internal/login"
	"printq/http/client"
)

// Servers returns where commands go. That is the first of:
//
//  1. the value of --server, if the user names a server or a credential;
//  2. the packaged member, if the user can open its administrator's socket;
//  3. the cluster of printq login, if there is just one, and this machine has no member;
//  4. the default of --server.
func (a *App) Servers() string {
	if a.namesServer() {
		return a.Flags.server
	}
	if dir := a.Installed.RunningMember(); dir != "" {
		return dir
	}
	a.signedIn, a.loginAdvice = a.chooseLogin()
	return cmp.Or(a.signedIn, a.Flags.server)
}

// UsesInstalledMember reports whether commands go to the packaged member on this machine.
func (a *App) UsesInstalledMember() bool {
	return !a.namesServer() && a.Installed.RunningMember() != ""
}

func (a *App) namesServer() bool {
	return a.Flags.serverFlag.Changed || cmp.Or(a.Getenv("PRINTQ_SERVER"), a.Getenv(login.Env), a.Getenv(config.SecretEnv)) != ""
}

// chooseLogin returns the servers of the login that commands use. If there are logins but none is used, it returns advice.
func (a *App) chooseLogin() (servers, advice string) {
	clusters := login.Clusters()
	var lists []string
	for _, c := range clusters {
		lists = append(lists, strings.Join(c, ","))
	}
	slices.Sort(lists)
	switch {
	case len(clusters) == 0:
		return "", ""
	case len(clusters) > 1:
		return "", fmt.Sprintf("you are signed in to %d clusters: set --server or PRINTQ_SERVER to %s, or leave all but one with printq logout SERVER",
			len(clusters), strings.Join(lists, " or to "))
	case a.hasMember(clusters[0]):
		return "", "commands go to this machine's own member: to use your login, set --server or PRINTQ_SERVER to " + lists[0]
	}
	return lists[0], ""
}

// hasMember reports whether this machine has a member, running or not, that comes before the servers of a login. Without the
// package, a stopped member shows only in the secret that it has made, or in a login at its address.
func (a *App) hasMember(servers []string) bool {
	_, noSecret := config.SecretSource{}.Find()
	signedInHere := slices.ContainsFunc(servers, func(url string) bool { return strings.HasSuffix(url, "://"+a.Flags.server) })
	if a.Installed.HasMember() || (noSecret == nil || signedInHere) && !login.AllOnThisHost(servers) {
		return true
	}
	c, err := net.DialTimeout("tcp", a.Flags.server, 5*time.Second)
	if err == nil {
		_ = c.Close()
	}
	return err == nil || os.IsTimeout(err) // a member that hangs may have a full backlog
}

// NoteUnusedLogin tells a person who has signed in if commands will not go to that cluster by themselves.
func (a *App) NoteUnusedLogin() {
	if a.Terminal && !a.namesServer() {
		if _, advice := a.chooseLogin(); advice != "" {
			a.Hint("%s", advice)
		}
	}
}

// suggestServers adds how to use a login to the error that no server answers.
func (a *App) suggestServers(err error) error {
	if a.loginAdvice == "" || !errors.Is(err, client.ErrNoServer) {
		return err
	}
	return fmt.Errorf("%w; %s", err, a.loginAdvice)
}

// UsesLogin reports whether the command's servers are those of printq login.
func (a *App) UsesLogin() bool { return a.signedIn != "" }
