package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/config"
	"printq/cmd/printq/internal/system"
)

// settingsHelp ends the help of the commands that have --config.
const settingsHelp = `

You can also set each flag in the TOML file given by --config, or in an environment variable. For
example, --log-level is log-level in the file and PRINTQ_LOG_LEVEL in the environment. Flags
override the environment, and the environment overrides the file.`

func addConfigFlag(p *pflag.FlagSet) {
	p.String(config.Flag, "", "read settings from the TOML `FILE` (environment: "+config.Env+")")
}

// namedConfig reads the configuration file that the command line or the environment names. Without one it is empty.
func namedConfig(a *cli.App, c *cobra.Command) (*config.File, error) {
	path := a.Getenv(config.Env)
	if f := c.Flags().Lookup(config.Flag); f.Changed {
		path = f.Value.String()
	}
	if path == "" {
		return new(config.File), nil
	}
	file, err := config.Read(path)
	return file, asUsage(err)
}

// configure sets the flags that the command line leaves out from the environment and a file.
func configure(flags *pflag.FlagSet, getenv func(string) string, file *config.File) error {
	if err := config.FromEnvironment(flags, getenv); err != nil {
		return cli.Usage("%v", err)
	}
	return asUsage(file.Apply(flags))
}

// configured returns the RunE of a server that takes its flags also from the environment and from --config.
func configured(a *cli.App, log *loggingFlags, run func(ctx context.Context, stderr io.Writer) error) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, _ []string) error {
		file, err := namedConfig(a, c)
		if err == nil {
			err = configure(c.LocalFlags(), a.Getenv, file)
		}
		return log.serve(c.ErrOrStderr(), err, func(messages *system.LogBuffer) error { return run(c.Context(), messages) })
	}
}

// asUsage gives a mistake in a configuration file the exit code of a mistake in the command line.
func asUsage(err error) error {
	if _, ok := errors.AsType[*config.Error](err); ok {
		return cli.Usage("%v", err)
	}
	return err
}

// WithoutSettings keeps the settings in the environment from the members that a command starts.
func WithoutSettings(c, serve *cobra.Command) {
	c.PreRun = func(*cobra.Command, []string) {
		_ = os.Unsetenv(config.Env)
		for _, f := range config.Settings(serve.LocalFlags()) {
			_ = os.Unsetenv(config.Variable(f))
		}
	}
}

func ConfigCmd(a *cli.App) *cobra.Command {
	c := &cobra.Command{Use: "config", Short: "Check a configuration file"}
	c.AddCommand(&cobra.Command{
		Use: "check [FILE]", Short: "Check a configuration file",
		Long: `Check a configuration file in the same way as printq serve does at startup. The check includes the
certificate and secret files that the configuration refers to, and settings in the environment. The
command opens no ports and changes nothing, so you can run it while the member is running.

FILE defaults to ` + config.Env + `, and then to ` + cli.PackagedConfig + `.

A file is checked for printq head if it is named head.toml, or has the key "device" or "listen". A
file is checked for printq site run if it is named site.toml, or has the key "address".`,
		Example: "  sudo printq config check && sudo systemctl restart printq\n  printq config check /etc/printq/head.toml",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			return checkConfig(a, cmp.Or(append(args, a.Getenv(config.Env), cli.PackagedConfig)...))
		},
	})
	return c
}

func checkConfig(a *cli.App, path string) error {
	file, err := config.Read(path)
	if err != nil {
		return asUsage(err)
	}
	var command string
	switch name := filepath.Base(path); {
	case name == "site.toml" || file.Value("address") != nil:
		command, err = "site run", checkAgentConfig(new(siteFlags), file, a.Getenv)
	case name == "head.toml" || file.Value("device") != nil || file.Value("listen") != nil:
		command, err = "head", checkAgentConfig(new(headFlags), file, a.Getenv)
	default:
		command, err = "serve", checkServeConfig(a, file)
	}
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(a.Stdout, "%s is valid for printq %s\n", cli.Printable(path), command)
	return err
}

// serveSettings returns what printq serve would take from an environment and a file.
func serveSettings(file *config.File, getenv func(string) string) (*serveFlags, error) {
	f, c := new(serveFlags), new(cobra.Command)
	f.register(c)
	cli.AcceptDays(c)
	return f, f.configure(c.Flags(), getenv, file)
}

func checkServeConfig(a *cli.App, file *config.File) error {
	f, err := serveSettings(file, a.Getenv)
	if err != nil {
		return err
	}
	empty, err := f.dryRun()
	if err != nil {
		return fmt.Errorf("%s: %w", file.Path, err)
	}
	if empty {
		fmt.Fprintf(a.Stderr, "%s holds no member yet: run printq setup\n", cli.Printable(f.Dir))
	}
	return nil
}

// agentFlags are the flags of printq head or printq site run.
type agentFlags interface {
	register(*pflag.FlagSet)
	dryRun() error
}

// checkAgentConfig sets f from an environment and a file, and checks it.
func checkAgentConfig(f agentFlags, file *config.File, getenv func(string) string) error {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	f.register(flags)
	if err := configure(flags, getenv, file); err != nil {
		return err
	}
	if err := f.dryRun(); err != nil {
		return fmt.Errorf("%s: %w", file.Path, err)
	}
	return nil
}
