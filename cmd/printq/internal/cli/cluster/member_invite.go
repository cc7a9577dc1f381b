package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	printqhttp "printq/http"
	"printq/http/access"
	"printq/http/api"
	"printq/http/client"
)

// afterInvite ends the help of the commands that make an invitation.
const afterInvite = `

The line works for an hour, for one member. Add the flags for devices (--device-path and others) that the other members have. If
others reach the new machine at another address than its own, as with containers, also add --advertise-http and
--advertise-peer. Where the package is installed, give the same invitation to printq setup --join instead.

On a terminal, the command then shows how far the new member is. You can stop that with Ctrl-C: the rest goes on by itself.`

func newMemberAddCmd(a *cli.App) *cobra.Command {
	var body api.Invite
	c := &cobra.Command{
		Use: "add", Short: "Print the line that starts a new member",
		Long: `Print the line to run on the machine of a new member. It joins the cluster, gets a copy of everything, and then takes part.

An even number of members tolerates no more failures than one less. So a fourth member keeps a copy and waits for a fifth, or
until another one is removed.` + afterInvite,
		Example: "  printq member add", Args: cobra.NoArgs,
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error {
			return invite(ctx, a, c, body, true)
		}),
	}
	a.CauseFlags(c, &body.Cause)
	return c
}

func newMemberReplaceCmd(a *cli.App) *cobra.Command {
	var body api.Invite
	var yes bool
	c := &cobra.Command{
		Use: "replace N", Short: "Print the line that starts a member in place of member N",
		Long: `Print the line to run on the machine of a new member, which takes the place of member N. Use it if N's machine or disk is
lost. Member N is removed as soon as the new one has a copy of everything, and not before.` + afterInvite,
		Example: "  printq member replace 2", Args: cobra.ExactArgs(1),
		RunE: onMember(a, func(ctx context.Context, cl *client.Client, id uint64) error {
			body.Replaces = id
			return invite(ctx, a, cl, body, yes)
		}),
	}
	c.Flags().BoolVar(&yes, "yes", false, "do not ask: the new member gets the devices that only N could drive")
	a.CauseFlags(c, &body.Cause)
	return c
}

// invite makes an invitation and prints the line that uses it. On a terminal, it then watches the new member.
func invite(ctx context.Context, a *cli.App, cl *client.Client, body api.Invite, yes bool) error {
	var i api.Invitation
	// If an answer is lost, another invitation does no harm: nobody uses the first one, and it expires.
	err := cl.Call(ctx, &client.Request{Method: http.MethodPost, Path: "/v1/members", Repeatable: true}, body, &i)
	if p, ok := errors.AsType[*api.Problem](err); ok && p.Code == "member-replaced" && a.StdoutTerminal {
		return watchReplacement(ctx, a, cl, body.Replaces)
	}
	if err != nil {
		return err
	}
	if body.Replaces != 0 {
		if err := moveDevices(ctx, a, cl, body.Replaces, i.Member, yes); err != nil {
			return err
		}
	}
	if a.Flags.Output != "table" {
		return cli.PrintOne(a, i, nil)
	}
	printJoin(a, &i)
	if !a.StdoutTerminal {
		return nil
	}
	a.Hint("")
	return watchMember(ctx, a, cl, i.Member, body.Replaces)
}

// printJoin prints the line that starts the new member. No earlier member has used its data directory.
func printJoin(a *cli.App, i *api.Invitation) {
	where, program, dir := "the machine of the new member", "printq", fmt.Sprintf("/var/lib/printq-%d", i.Member)
	// A cluster on loopback is a trial. Its user may have built the program here, and may not write to /var/lib.
	t, err := access.ParseInvitation(i.Token)
	trial := err == nil && printqhttp.IsLoopback(t.Servers[0])
	if trial {
		where, program, dir = "this machine, which alone reaches the members", os.Args[0], fmt.Sprintf("printq-%d", i.Member)
	}
	// Standard output has one line, which scripts run.
	setup, packaged := "sudo printq setup --join "+cli.Printable(i.Token), !trial && a.Installed.RunningMember() != ""
	if packaged {
		fmt.Fprintf(a.Stderr, "Run this on %s, within an hour:\n\n%s\n\nOr, without the package, this instead:\n\n", where, setup)
	} else {
		a.Hint("Run this on %s, within an hour:", where)
		a.Hint("")
	}
	fmt.Fprintf(a.Stdout, "%s serve --join %s --data %s\n", program, i.Token, dir)
	if !trial && !packaged && a.Terminal {
		fmt.Fprintf(a.Stderr, "\nOr, where the package is installed, this instead:\n\n%s\n", setup)
	}
}
