package main

import (
	"errors"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/cli/cluster"
	"printq/cmd/printq/internal/cli/host"
	"printq/cmd/printq/internal/cli/jobs"
	"printq/cmd/printq/internal/cli/people"
	"printq/cmd/printq/internal/cli/printers"
	"printq/cmd/printq/internal/cli/sites"
	"printq/cmd/printq/internal/cli/usage"
)

const introduction = `printq is a print server that keeps printing when a server fails. Its servers are called members. In
a cluster of three members, any one can fail without losing an accepted job. One member, the leader,
sends the jobs to the printers.

If a failure leaves it unclear whether a page printed, the job is "in doubt". By default, printq
then asks an operator instead of guessing.`

const exitCodes = `Exit codes:
  0  success
  1  error
  2  invalid usage
  3  not found
  4  refused
  5  conflict with the state of the job or printer
  6  no member responds, or no quorum: nothing was done, try again
  7  outcome unknown: try again with the same --key
  8  --wait timed out
  9  job aborted or canceled
 10  job needs a person, with --until attention`

func newRootCmd(a *cli.App) *cobra.Command {
	root := &cobra.Command{
		Use:   "printq",
		Short: "A replicated print queue",
		Long:  introduction + "\n\n" + exitCodes,
		Example: `  printq status                        # what is stuck, and what to do about it
  printq submit report.pdf -p office
  printq printer add office 10.0.0.9
  printq demo                          # watch a failover on this computer`,
		Version:       thisBuild().String(),
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	root.Flags().Bool("version", false, "show the version, as printq version does")
	root.SetVersionTemplate("printq {{.Version}}\n")
	a.Flags.Register(root, a.Getenv)
	root.SetFlagErrorFunc(flagError)
	serve := host.ServeCmd(a)
	secret := host.SecretCmd(a)
	head := host.HeadCmd(a)
	demo := host.DemoCmd(a)
	draw := jobs.RenderCmd(a)
	cli.AddGroup(root, cli.EveryDay, cluster.StatusCmd(a), jobs.SubmitCmd(a), jobs.JobsCmd(a), jobs.JobCmd(a), printers.PrintersCmd(a), printers.PrinterCmd(a))
	cli.AddGroup(root, "Reports and previews:", usage.Cmd(a), cluster.LogCmd(a), draw)
	site, siteRun := sites.Cmd(a), host.SiteRunCmd(a)
	site.AddCommand(host.SiteJoinCmd(a), host.SitePortsCmd(a), siteRun)
	cli.AddGroup(root, "People and programs:", people.TokenCmd(a), people.GrantCmd(a), people.GroupCmd(a), people.PersonCmd(a), people.SignInCmd(a),
		people.LoginCmd(a), people.LogoutCmd(a), people.WhoAmICmd(a), people.CACmd(a), cluster.NotifyCmd(a))
	cli.AddGroup(root, "Cluster:", cluster.MemberCmd(a), site, cluster.LeaderCmd(a), cluster.ClockCmd(a), cluster.BenchCmd(a))
	cli.AddGroup(root, "Backups:", cluster.BackupCmd(a), cluster.RestoreCmd(a), cluster.RecoverCmd(a))
	setup, configuration := host.SetupCmd(a), host.ConfigCmd(a)
	cli.AddGroup(root, "On this computer:", setup, configuration, serve, secret, head, demo)
	host.WithoutSettings(demo, serve)
	root.AddCommand(newVersionCmd(a), newManualCmd(a), jobs.RendererCmd())
	a.Flags.AddStaleFlag(root)
	checkUsage(root)
	cli.AcceptDays(root)
	catchPlurals(root)
	setHelp(root)
	trimUsage(root, setup, configuration, serve, secret, head, demo, siteRun)
	return root
}

// trimUsage leaves out of usage texts what does not apply: running a command that only has subcommands, the values of switches, and
// the global flags of commands that talk to no server.
func trimUsage(root *cobra.Command, local ...*cobra.Command) {
	text := strings.Replace(root.UsageTemplate(), "{{if .Runnable}}", "{{if or (not .HasAvailableSubCommands) (ne .Use .Name)}}", 1)
	text = strings.ReplaceAll(text, ".FlagUsages |", " | flagUsages |")
	root.SetUsageTemplate(text)
	for _, c := range local {
		c.SetUsageTemplate(strings.Replace(text, "{{if .HasAvailableInheritedFlags}}", "{{if false}}", 1))
	}
}

// cobra keeps the functions of templates in a global map.
func init() { cobra.AddTemplateFunc("flagUsages", flagUsages) }

// flagUsages lists flags as pflag does, but without "[=true|false]" after each switch.
func flagUsages(flags *pflag.FlagSet) string {
	plain := pflag.NewFlagSet("", pflag.ContinueOnError)
	plain.SortFlags = flags.SortFlags
	flags.VisitAll(func(f *pflag.Flag) {
		shown := *f
		if f.Value.Type() == "bool" && f.DefValue == "false" {
			shown.Value = struct{ pflag.Value }{f.Value} // hides IsBoolFlag
		}
		plain.AddFlag(&shown)
	})
	return plain.FlagUsages()
}

// checkUsage makes a wrong number of arguments and an unknown command usage errors, in c and all commands below it. It also
// lets rm and remove stand for each other.
func checkUsage(c *cobra.Command) {
	if other := map[string]string{"rm": "remove", "remove": "rm"}[c.Name()]; other != "" {
		c.Aliases, c.SuggestFor = []string{other}, []string{"delete"}
	}
	if check := c.Args; check != nil {
		c.Args = func(c *cobra.Command, args []string) error {
			if check(c, args) != nil {
				return cli.Usage("wrong number of arguments: want %s", strings.TrimSuffix(c.UseLine(), " [flags]"))
			}
			return nil
		}
	}
	if !c.Runnable() {
		c.Args = cobra.ArbitraryArgs
		c.RunE = func(c *cobra.Command, args []string) error {
			if len(args) > 0 {
				return unknownCommand(c, args[0])
			}
			return c.Help()
		}
	}
	for _, sub := range c.Commands() {
		checkUsage(sub)
	}
}

// flagError returns the usage error for a flag that could not be parsed.
func flagError(c *cobra.Command, err error) error {
	if words := c.Flags().Args(); len(words) > 0 && c.HasSubCommands() && c.Use == c.Name() { // the flag is that of the command that was meant
		return unknownCommand(c, words[0])
	}
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if ok && unknown.GetSpecifiedName() == "by" && c.Flags().Lookup("for") != nil {
		return cli.Usage("%v: use --for", err)
	}
	return cli.Usage("%v: see %s --help", err, c.CommandPath())
}
