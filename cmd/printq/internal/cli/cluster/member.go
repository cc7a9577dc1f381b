package cluster

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func MemberCmd(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use: "member", Short: "Add, replace or remove members of the cluster",
		Long: `Add, replace or remove members, which are the servers of the cluster. Run printq status to see
whether a member is down.

To replace a member whose machine or disk is lost:

  1. Run printq member replace N here. The output is a join command.
  2. Run the join command on the new machine, or on the old machine with its new disk.

The cluster keeps printing during the change. You can safely repeat either command.`,
	}
	c.AddCommand(newMemberAddCmd(a), newMemberReplaceCmd(a), newMemberRemoveCmd(a), newMemberListCmd(a))
	return c
}

func newMemberListCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the members and invitations", Example: "  printq member list", Args: cobra.NoArgs,
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error {
			v, err := c.Cluster(ctx)
			if err != nil {
				return err
			}
			if err := printMembers(a, v); err != nil || a.Flags.Output != "table" || v.Version == 0 {
				return err
			}
			// Scripts take each line of standard output for a member.
			_, err = fmt.Fprintln(a.Stderr, "cluster version", clusterVersion(v))
			return err
		}),
	}
}

// printMembers prints the members and, in a table, who is invited.
func printMembers(a *cli.App, v *api.Cluster) error {
	err := cli.PrintList(a, v.Members, memberColumns(v))
	if a.Flags.Output == "table" {
		for _, i := range v.Invitations {
			fmt.Fprintf(a.Stdout, "%d   invited until %s%s\n", i.Member, i.Expires.Local().Format(time.TimeOnly), replacing(i.Replaces))
		}
	}
	return err
}

func replacing(id uint64) string {
	if id == 0 {
		return ""
	}
	return fmt.Sprintf(", replaces %d", id)
}

// onMember makes the RunE of a command whose argument is the id of a member.
func onMember(a *cli.App, do func(ctx context.Context, c *client.Client, id uint64) error) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		id, err := strconv.ParseUint(args[0], 10, 64)
		if err != nil || id == 0 {
			return cli.Usage("a member is named by its number, got %q: see printq member list", args[0])
		}
		cl, err := a.Client()
		if err != nil {
			return err
		}
		return do(c.Context(), cl, id)
	}
}
