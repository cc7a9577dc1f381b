package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func newMemberRemoveCmd(a *cli.App) *cobra.Command {
	var cause api.Cause
	var yes, stolen bool
	c := &cobra.Command{
		Use: "remove N", Short: "Remove a member permanently",
		Long: `Remove member N from the cluster. Leave the member running until the command finishes, and then shut
the member down. If the command is interrupted, run it again.

A smaller cluster tolerates fewer failures. If the member is broken, use printq member replace N
instead.

Use --stolen if the machine or its disk was stolen. The disk holds the key of the cluster's
certificate authority, so the thief could impersonate a member or a user. With --stolen, the cluster
creates a new certificate authority, and everyone must sign in again with a new access token.
Afterwards, add a member with printq member add.`,
		Example: "  printq member remove 5\n  printq member remove 2 --stolen", Args: cobra.ExactArgs(1),
		RunE: onMember(a, func(ctx context.Context, cl *client.Client, id uint64) error {
			cl, err := another(ctx, cl, id)
			if err != nil {
				return err
			}
			if err := moveDevices(ctx, a, cl, id, 0, yes); err != nil {
				return err
			}
			if err := remove(ctx, a, cl, id, cause); err != nil || !stolen {
				return err
			}
			return renewAuthority(ctx, a, cl, cause)
		}),
	}
	c.Flags().BoolVar(&yes, "yes", false, "skip the confirmation; devices that only member N can use keep their settings but stop printing")
	c.Flags().BoolVar(&stolen, "stolen", false, "also replace the certificate authority; everyone will need a new access token")
	a.CauseFlags(c, &cause)
	return c
}

// renewAuthority makes a new certificate authority. The removed member can no longer ask the others for its key.
func renewAuthority(ctx context.Context, a *cli.App, cl *client.Client, cause api.Cause) error {
	r := &client.Request{Method: http.MethodPost, Path: "/v1/authority", Repeatable: true}
	if err := cl.Call(ctx, r, cause, nil); err != nil {
		return fmt.Errorf("make a new certificate authority: %w: repeat the command", err)
	}
	_, err := fmt.Fprintln(a.Stdout, `the cluster has a new certificate authority. Only those who have a new access token still recognise the members:
make one for yourself and everybody else on a member's machine (printq --server DIR token new NAME --rotate), and revoke the old ones`)
	return err
}

// another returns a client that does not ask the member that is to leave: it never learns that it has left.
func another(ctx context.Context, cl *client.Client, id uint64) (*client.Client, error) {
	var failed error
	for _, server := range cl.Servers() {
		one := cl.Only(server)
		v, err := one.Within(5 * time.Second).Cluster(ctx)
		if err == nil && v.ID != id {
			return one, nil
		}
		if err == nil && len(v.Members) == 1 {
			return nil, cli.Usage("member %d is the only member, so it cannot leave: add another one first with printq member add", id)
		}
		failed = errors.Join(failed, err)
	}
	if failed != nil {
		return nil, failed
	}
	return nil, cli.Usage("member %d cannot say when it has left: name another member's address with --server", id)
}

// leaveWait is how long a server may delay its answer until a member has left.
const leaveWait = 20 * time.Second

func remove(ctx context.Context, a *cli.App, cl *client.Client, id uint64, cause api.Cause) error {
	r := &client.Request{
		Method: http.MethodDelete, Path: "/v1/members/" + strconv.FormatUint(id, 10),
		Query: url.Values{"wait": {leaveWait.String()}}, Wait: leaveWait, Repeatable: true,
	}
	a.Hint("member %d hands over what it does: leave it running until it has left", id)
	for {
		var answer api.Removal
		err := cl.Call(ctx, r, cause, &answer)
		if ctx.Err() != nil {
			return fmt.Errorf("member %d goes on leaving: leave it running, and repeat the command to learn when it has left", id)
		}
		if err != nil {
			return err
		}
		if answer.Left {
			_, err := fmt.Fprintf(a.Stdout, "member %d has left and may be switched off\n", id)
			return err
		}
		a.Hint("member %d is still needed: printq status says what is missing", id)
	}
}
