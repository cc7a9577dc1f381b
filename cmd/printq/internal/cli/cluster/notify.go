package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/notify"
)

const targetsPath = "/v1/targets"

func NotifyCmd(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use: "notify", Short: "Set up webhooks and mail",
		Long: `A webhook tells a program when a job ends, fails or is in doubt. Mail tells people about a job in doubt, a stopped
printer, a lost member and an old backup: once, and again when it is over. With --supplies, it also tells of low toner.`,
	}
	c.AddCommand(newNotifyAddCmd(a), newNotifyListCmd(a), newNotifyTestCmd(a), newNotifyRmCmd(a))
	return c
}

func newNotifyAddCmd(a *cli.App) *cobra.Command {
	var body api.NewTarget
	c := &cobra.Command{
		Use: "add NAME URL", Short: "Add a webhook or mail recipients",
		Long: `Add a target, which is told of what happens from now on. The URL says which kind it is:

  https://HOST/PATH            a webhook; also http://
  smtp://[USER@]HOST[:PORT]    mail, with STARTTLS if the server offers it; with a user, only then
  smtps://[USER@]HOST[:PORT]   mail over TLS

For a webhook, this prints the secret that signs its events. This is the only time that it can be seen. With
--format slack, the URL is an incoming webhook of Slack or Mattermost, and there is no secret to print.

The address must be one that printq serve --device-net allows. The password of a mail server's user belongs in the file
of printq serve --device-secrets, on every member.`,
		Example: `  printq notify add epic https://epic.example.org/printq --printer labels --printer 'ward3-*'
  printq notify add helpdesk smtp://mail.example.org --from printq@example.org --to helpdesk@example.org`,
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			body.Name, body.URL = args[0], args[1]
			cl, err := a.Client()
			if err != nil {
				return err
			}
			var added api.Target
			if err := cl.Call(c.Context(), &client.Request{Method: http.MethodPost, Path: targetsPath}, body, &added); err != nil {
				if p, ok := errors.AsType[*api.Problem](err); ok && body.Supplies && p.Status == http.StatusBadRequest && strings.Contains(p.Detail, `"supplies"`) {
					return fmt.Errorf("--supplies needs a newer printq on all members: %w", err)
				}
				return err
			}
			if a.Flags.Output != "table" {
				return cli.PrintOne(a, added, nil)
			}
			if added.Secret != "" {
				_, err = fmt.Fprintln(a.Stdout, added.Secret)
			}
			return err
		},
	}
	f := c.Flags()
	f.StringSliceVarP(&body.Printers, "printer", "p", nil, "only for `PRINTER`, or for all that begin with PREFIX*; repeatable (default all)")
	f.StringVar(&body.Format, "format", "", "post events in `FORMAT`: standard, or slack for Slack and Mattermost (default standard)")
	f.StringVar(&body.From, "from", "", "send mail from `ADDRESS`")
	f.StringSliceVar(&body.To, "to", nil, "send mail to `ADDRESS`; repeatable")
	f.StringVar(&body.Delay, "delay", "", "mail a problem when it has lasted for `TIME` (default 30s)")
	f.BoolVar(&body.JobNames, "job-names", false, "include job names and the messages of devices in mail")
	f.BoolVar(&body.Supplies, "supplies", false, "also mail low supplies, each once until it is refilled")
	f.StringVar(&body.Link, "link", "", "link mail to the console at `URL` (default the leader's)")
	a.CauseFlags(c, &body.Cause)
	return c
}

var targetColumns = []cli.Column[api.Target]{
	{Name: "NAME", Value: func(t *api.Target) any { return t.Name }},
	{Name: "KIND", Value: func(t *api.Target) any { return t.Kind }},
	{Name: "ADDRESS", Value: func(t *api.Target) any { return t.Address }},
	{Name: "TO", Value: func(t *api.Target) any { return cli.FirstNames(t.To, 2) }},
	{Name: "PRINTERS", Value: func(t *api.Target) any {
		if len(t.Printers) == 0 {
			return "all"
		}
		return cli.FirstNames(t.Printers, 3)
	}},
	{Name: "STATE", Value: func(t *api.Target) any {
		if t.FailingSince.IsZero() {
			return "ok"
		}
		return fmt.Sprintf("failing since %s: %s", t.FailingSince.Format(time.RFC3339), t.Failure)
	}},
	{Name: "SUPPLIES", Value: func(t *api.Target) any {
		if t.Supplies {
			return "yes"
		}
		return ""
	}},
}

func newNotifyListCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the targets, and their failing deliveries",
		Long: `List the targets. STATE says whether the leader has a failed delivery to retry. It does not show tests, or whether a
target was ever sent anything: printq notify test finds out whether one works.`,
		Example: "  printq notify list", Args: cobra.NoArgs,
		RunE: a.WithClient(func(ctx context.Context, c *client.Client) error {
			var list api.Targets
			if err := c.Get(ctx, targetsPath, nil, &list); err != nil {
				return err
			}
			err := cli.PrintList(a, list.Targets, targetColumns)
			if a.Flags.Output == "table" && slices.ContainsFunc(list.Targets, func(t api.Target) bool { return t.FailingSince.IsZero() }) {
				a.Hint("ok means that no delivery is failing, even if none was tried yet. To try one: printq notify test NAME")
			}
			return err
		}),
	}
}

func newNotifyTestCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "test NAME", Short: "Send a test message to a target",
		Long: `Send one test message, and say whether the receiver accepted it. The first member that answers sends it. Any member
may become the leader, so test each one with --server.

If deliveries to the target are paused after a refusal, a successful test resumes them.`,
		Example: "  printq notify test helpdesk", Args: cobra.ExactArgs(1),
		RunE: a.WithName(func(ctx context.Context, cl *client.Client, name string) error {
			// A test is not repeated at the next member. This request is, and so it picks one that answers.
			var before api.Targets
			if err := cl.Get(ctx, targetsPath, nil, &before); err != nil {
				return err
			}
			var result api.TargetTest
			r := &client.Request{Method: http.MethodPost, Path: targetPath(name) + "/test", Wait: notify.TestTimeout}
			if err := cl.Call(ctx, r, nil, &result); err != nil {
				return err
			}
			var err error
			if a.Flags.Output != "table" {
				err = cli.PrintOne(a, result, nil)
			} else if result.Delivered {
				_, err = fmt.Fprintf(a.Stdout, "%s accepted a test message from member %d\n", name, result.Member)
			}
			if !result.Delivered {
				return fmt.Errorf("the test of %s from member %d failed: %s", name, result.Member, result.Failure)
			}
			for _, t := range before.Targets {
				if t.Name == name && t.Failure != "" {
					fmt.Fprintf(a.Stderr, "printq: the leader's last delivery failed (%s): see in printq notify list whether that is over\n", cli.Printable(t.Failure))
				}
			}
			return err
		}),
	}
}

func newNotifyRmCmd(a *cli.App) *cobra.Command {
	var cause api.Cause
	c := &cobra.Command{
		Use: "rm NAME", Short: "Remove a target", Long: "Remove a target. What it has not received yet is not sent.",
		Example: "  printq notify rm epic", Args: cobra.ExactArgs(1),
		RunE: a.WithName(func(ctx context.Context, cl *client.Client, name string) error {
			return cl.Call(ctx, &client.Request{Method: http.MethodDelete, Path: targetPath(name)}, cause, nil)
		}),
	}
	a.CauseFlags(c, &cause)
	return c
}

func targetPath(name string) string { return targetsPath + "/" + url.PathEscape(name) }
