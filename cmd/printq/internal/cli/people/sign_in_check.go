package people

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/connect"
)

func SignInCmd(a *cli.App) *cobra.Command {
	var body api.CheckSignIn
	check := &cobra.Command{
		Use: "check [NAME]", Short: "Test the sign-in settings, and show the roles that a person would get",
		Long: `Test each member's LDAP and OpenID Connect settings, step by step. The command changes nothing and
needs no password. It warns about groups that have a role but do not exist in the directory.

Add a user name to see the groups and roles that the person would get by signing in now. printq
cannot look up people at an OpenID provider, so give their groups with --group instead.

Each member has its own settings. The command checks all reachable members, and groups identical
results. To check members on other machines, sign in with printq login first.

The exit code is 1 if a step fails, or if members return different results for the person. Warnings
do not affect the exit code.`,
		Example: `  printq sign-in check
  printq sign-in check mobrien
  printq sign-in check --group nurses --group 'Ward 4'`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			body.Name = strings.Join(args, "")
			checks, err := checkMembers(c.Context(), a, body)
			if err != nil {
				return err
			}
			if a.Flags.Output == "table" {
				err = printChecks(a, checks)
			} else {
				err = cli.PrintList(a, checks, nil)
			}
			return cmp.Or(err, verdictOn(checks))
		},
	}
	check.Flags().StringArrayVar(&body.Groups, "group", nil, "show the roles of a person in the group `NAME`; repeatable")
	c := &cobra.Command{
		Use: "sign-in", Short: "Test the LDAP and OpenID Connect settings",
		Long: "Test the LDAP and OpenID Connect settings. To sign in yourself, use printq login.",
	}
	c.AddCommand(check)
	return c
}

// A memberCheck is what one member has found, or why it was not checked.
type memberCheck struct {
	Member uint64 `json:"member"`
	*api.SignInCheck
	Unchecked string `json:"unchecked,omitempty"`

	err error
}

// checkMembers has every member check its set-up. It asks the servers in --server first, which may be reachable where the
// members' own addresses are not. It fails if no member answers.
func checkMembers(ctx context.Context, a *cli.App, body api.CheckSignIn) ([]memberCheck, error) {
	c, err := a.Client()
	if err != nil {
		return nil, err
	}
	cluster, err := c.Cluster(ctx)
	if errors.Is(err, client.ErrDenied) { // that names a role which is not enough for the check
		err = cmp.Or(checkMember(ctx, c, body).err, err)
	}
	if err != nil {
		return nil, err
	}
	named := inParallel(c.Servers(), func(server string) memberCheck { return checkMember(ctx, c.Only(server), body) })
	checks := inParallel(cluster.Members, func(m api.Member) memberCheck {
		if i := slices.IndexFunc(named, func(n memberCheck) bool { return n.Member == m.ID }); i >= 0 {
			return named[i]
		}
		check := checkAt(ctx, a, connect.MemberAddr(m.HTTP, m.Peer), body)
		if check.err == nil && check.Member != m.ID {
			check.err = fmt.Errorf("member %d answers at its address", check.Member)
		}
		if check.err != nil {
			return memberCheck{Member: m.ID, Unchecked: whyUnchecked(check.err)}
		}
		return check
	})
	if !slices.ContainsFunc(checks, func(c memberCheck) bool { return c.SignInCheck != nil }) {
		i := slices.IndexFunc(named, func(n memberCheck) bool { return !errors.Is(n.err, client.ErrNoServer) })
		return nil, cmp.Or(named[max(i, 0)].err, errors.New("no member of the cluster has answered"))
	}
	return checks, nil
}

func inParallel[T any](list []T, check func(T) memberCheck) []memberCheck {
	checks := make([]memberCheck, len(list))
	var asked sync.WaitGroup
	for i, item := range list {
		asked.Go(func() { checks[i] = check(item) })
	}
	asked.Wait()
	return checks
}

// checkAt checks the member that has announced an address.
func checkAt(ctx context.Context, a *cli.App, addr string, body api.CheckSignIn) memberCheck {
	if addr == "" {
		return memberCheck{err: errors.New("it has not announced its address yet")}
	}
	c, err := a.ClientFor(addr)
	if err != nil {
		return memberCheck{err: err}
	}
	return checkMember(ctx, c, body)
}

// checkTime is how long a member may take for a check, in which directories can time out.
const checkTime = time.Minute

// checkMember checks the server of a client. The result's Member is 0 if that has not answered.
func checkMember(ctx context.Context, c *client.Client, body api.CheckSignIn) (check memberCheck) {
	c = c.Within(3 * time.Second)
	if check.err = c.Get(ctx, "/v1/whoami", nil, nil); check.err != nil { // so a paused member does not get the whole checkTime
		return check
	}
	r := &client.Request{Method: http.MethodPost, Path: "/v1/sign-in/check", Repeatable: true, Wait: checkTime}
	_ = r.SetJSON(body) // cannot fail: strings
	resp, err := c.Do(ctx, r)
	if unknown, ok := errors.AsType[*client.UnknownError](err); ok {
		err = unknown.Err // a check changes nothing
	}
	if err != nil {
		return memberCheck{err: err}
	}
	defer resp.Body.Close()
	check.SignInCheck = new(api.SignInCheck)
	if err := json.NewDecoder(io.LimitReader(resp.Body, 16<<20)).Decode(check.SignInCheck); err != nil {
		return memberCheck{err: fmt.Errorf("read its answer: %w", err)}
	}
	check.Member, _ = strconv.ParseUint(resp.Header.Get(api.HeaderMember), 10, 64)
	return check
}

func whyUnchecked(err error) string {
	switch {
	case errors.Is(err, client.ErrNoServer):
		return "it does not answer"
	case errors.Is(err, client.ErrUntrusted), errors.Is(err, client.ErrDenied):
		return "you are not signed in there: use printq login, or run this command on its machine"
	}
	return cli.OneLine(err)
}
