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

The invitation is valid for one hour and for one member. If the new machine has the deb or rpm
package, pass the invitation to printq setup --join.

Otherwise, run the join command with the same device flags as on the other members, such as
--device-path. If the new machine is reached through a different address than its own, as in a
container, also add --advertise-http and --advertise-peer.

In a terminal, the command then shows the new member's progress. Ctrl-C stops only this display, and
the member continues to join.`

func newMemberAddCmd(a *cli.App) *cobra.Command {
	var body api.Invite
	c := &cobra.Command{
		Use: "add", Short: "Invite a new member, and show its join command",
		Long: `Invite a new member, and show the join command to run on its machine. The new member copies the
cluster's data before it starts to vote.

Four members tolerate no more failures than three, and the same goes for other even numbers. A
fourth member therefore keeps a copy of the data but does not vote until you add a fifth member or
remove another member.` + afterInvite,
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
		Use: "replace N", Short: "Invite a replacement for member N, and show its join command",
		Long: `Replace member N after its machine or disk is lost. The output is the join command to run on the new
machine. Member N is removed only when the new member has copied all data.` + afterInvite,
		Example: "  printq member replace 2", Args: cobra.ExactArgs(1),
		RunE: onMember(a, func(ctx context.Context, cl *client.Client, id uint64) error {
			body.Replaces = id
			return invite(ctx, a, cl, body, yes)
		}),
	}
	c.Flags().BoolVar(&yes, "yes", false, "skip the confirmation; the new member takes over the devices that only member N could use")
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
	where := "the machine of the new member"
	program := "printq"
	dir := fmt.Sprintf("/var/lib/printq-%d", i.Member)
	// A cluster on loopback is a trial. Its user may have built the program here, and may not write to /var/lib.
	t, err := access.ParseInvitation(i.Token)
	trial := err == nil && printqhttp.IsLoopback(t.Servers[0])
	if trial {
		where = "this machine, which alone reaches the members"
		program = os.Args[0]
		dir = fmt.Sprintf("printq-%d", i.Member)
	}
	// Standard output has one line, which scripts run.
	join := "--join " + cli.Printable(i.Token)
	packaged := !trial && a.Installed.RunningMember() != ""
	if packaged && a.Installed.Setting("shared-address") != "" {
		join += " --shared-address " + cli.Printable(a.Installed.Setting("shared-address"))
	}
	setup := "sudo printq setup " + join
	if packaged {
		fmt.Fprintf(a.Stderr, "Run this on %s, within an hour:\n\n%s\n\nOr, without the package, this instead:\n\n", where, setup)
	} else {
		a.Hint("Run this on %s, within an hour:", where)
		a.Hint("")
	}
	fmt.Fprintf(a.Stdout, "%s serve %s --data %s\n", program, join, dir)
	if !trial && !packaged && a.Terminal {
		fmt.Fprintf(a.Stderr, "\nOr, where the package is installed, this instead:\n\n%s\n", setup)
	}
}
