package cluster

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/node"
	"printq/node/backup"
)

// A verifiedBackup is the answer of printq backup verify.
type verifiedBackup struct {
	Cluster       string    `json:"cluster"`
	Begun         time.Time `json:"begun"`
	Software      string    `json:"software"`
	Encrypted     bool      `json:"encrypted"`
	Seq           uint64    `json:"seq"`
	LastJob       uint64    `json:"last_job"`
	Printers      int       `json:"printers"`
	Unfinished    int       `json:"unfinished"`
	DocumentBytes int64     `json:"document_bytes"`
}

func newBackupVerifyCmd(a *cli.App) *cobra.Command {
	var keyFiles []string
	c := &cobra.Command{
		Use: "verify FILE", Short: "Check that a backup can be restored",
		Long: `Check that a backup can be restored. Use - to read from standard input.

The command reads the whole backup. It verifies the checksums, the cluster state and the audit log's
hash chain, and checks that no document is missing.

You do not need a running cluster. The temporary directory (TMPDIR) must have enough space for the
cluster state.`,
		Example: "  printq backup verify printq.backup --identity key.txt", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			var v verifiedBackup
			err := readBackup(c.Context(), a, args[0], keyFiles, func(r *backup.Reader) error {
				in, err := node.Verify(r)
				v = verifiedBackup{in.Cluster, r.Header.Begun, r.Header.Software, r.Encrypted, in.Seq, in.LastJob, in.Printers, in.Unfinished, in.DocumentBytes}
				return err
			})
			if err != nil {
				return err
			}
			return cli.PrintOne(a, v, func(w io.Writer) {
				cli.Fact(w, "verified", args[0])
				cli.Fact(w, "cluster", v.Cluster)
				cli.Fact(w, "begun", backupAge(v.Begun, time.Now()))
				cli.Fact(w, "log", fmt.Sprintf("up to line %d and job %d", v.Seq, v.LastJob))
				cli.Fact(w, "printers", v.Printers)
				cli.Fact(w, "unfinished jobs", v.Unfinished)
				cli.Fact(w, "documents", fmt.Sprintf("%d bytes", v.DocumentBytes))
				cli.Fact(w, "encrypted", encryption(v.Encrypted))
			})
		},
	}
	identityFlag(c, &keyFiles)
	return c
}
