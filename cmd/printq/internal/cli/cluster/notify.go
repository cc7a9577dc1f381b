package cluster

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/http/notify"
)

const targetsPath = "/v1/targets"

func NotifyCmd(a *cli.App) *cobra.Command {
	c := &cobra.Command{
		Use: "notify", Short: "Set up webhooks and email notifications",
		Long: `Set up webhooks and email notifications.

A webhook notifies a program when a job finishes, fails or is in doubt, and when a printer stops or
resumes.

Email notifies people of a job in doubt, a stopped printer, a lost member or an overdue backup.
printq sends one message when the problem starts and another when it ends. With --supplies, email
also reports low supplies such as toner.`,
	}
	c.AddCommand(newNotifyAddCmd(a), newNotifyListCmd(a), newNotifyTestCmd(a), newNotifyRmCmd(a))
	return c
}

func newNotifyAddCmd(a *cli.App) *cobra.Command {
	var body api.NewTarget
	c := &cobra.Command{
		Use: "add NAME URL", Short: "Add a webhook or email recipients",
		Long: `Add a notification target for future events. The URL selects the type of target:

  https://HOST/PATH            webhook (http:// also works)
  smtp://[USER@]HOST[:PORT]    email, with STARTTLS if available; STARTTLS is required with USER
  smtps://[USER@]HOST[:PORT]   email over TLS

For a webhook, the command shows the secret that signs the events. Save the secret, because you
cannot display it again. For a Slack or Mattermost incoming webhook, use --format slack, which has
no secret.

The members' --device-net setting must allow the address. If the mail server needs a password, add
the password to the --device-secrets file on every member. See printq serve --help for both
settings.`,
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
	f.StringSliceVarP(&body.Printers, "printer", "p", nil, "notify only about `PRINTER`, which may be a pattern such as ward4-*; repeatable (default all)")
	f.StringVar(&body.Format, "format", "", "post events in `FORMAT`: standard, or slack for Slack and Mattermost (default standard)")
	f.StringVar(&body.From, "from", "", "send email from `ADDRESS`")
	f.StringSliceVar(&body.To, "to", nil, "send email to `ADDRESS`; repeatable")
	f.StringVar(&body.Delay, "delay", "", "send email only after a problem has lasted for `TIME` (default 30s)")
	f.BoolVar(&body.JobNames, "job-names", false, "include job names and keys in webhook events, or job names and device messages in email")
	f.BoolVar(&body.Supplies, "supplies", false, "also report low supplies by email, once per supply until it is refilled")
	f.StringVar(&body.Link, "link", "", "console `URL` for links in email (default the leader's console)")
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
		Use: "list", Short: "List notification targets and delivery failures",
		Long: `List the notification targets. The STATE column shows whether the leader has a failed delivery to
retry.

STATE does not reflect test messages, or show whether the target has ever received anything. To
check that a target works, run printq notify test.`,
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
		Use: "test NAME", Short: "Send a test message to a notification target",
		Long: `Send a test message, and report whether the receiver accepted it. The message comes from the first
member that responds. Any member can become the leader, so use --server to test each member.

If deliveries were paused because the receiver refused them, a successful test resumes them.`,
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
		Use: "rm NAME", Short: "Remove a notification target", Long: "Remove a notification target. Its undelivered notifications are discarded.",
		Example: "  printq notify rm epic", Args: cobra.ExactArgs(1),
		RunE: a.WithName(func(ctx context.Context, cl *client.Client, name string) error {
			return cl.Call(ctx, &client.Request{Method: http.MethodDelete, Path: targetPath(name)}, cause, nil)
		}),
	}
	a.CauseFlags(c, &cause)
	return c
}

func targetPath(name string) string { return targetsPath + "/" + url.PathEscape(name) }
