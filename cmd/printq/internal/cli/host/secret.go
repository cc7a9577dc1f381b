package host

import (
	"fmt"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/config"
)

func SecretCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "secret",
		Short: "Generate a secret for a new cluster",
		Long: `Generate a secret and write it to standard output. All members of a new cluster need the same
secret, so copy it to each machine. The command does not affect an existing cluster.

Members that listen only on loopback do not need this step. They create a secret in your
configuration directory.`,
		Example: `  (umask 077; printq secret > printq.secret)
  printq serve --secret-file printq.secret --id 1 ...`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			_, err := fmt.Fprintln(a.Stdout, config.NewSecret())
			return err
		},
	}
}
