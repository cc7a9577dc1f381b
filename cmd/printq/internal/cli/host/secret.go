package host

import (
	"fmt"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/secret"
)

func SecretCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "secret",
		Short: "Print a new secret for a cluster",
		Long: `Print a new secret. All members of a new cluster need the same one: copy it to each of their machines. It changes nothing
for a cluster that exists.

Members that listen on loopback only need none: they make one in your configuration folder.`,
		Example: `  (umask 077; printq secret > printq.secret)
  printq serve --secret-file printq.secret --id 1 ...`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			_, err := fmt.Fprintln(a.Stdout, secret.New())
			return err
		},
	}
}
