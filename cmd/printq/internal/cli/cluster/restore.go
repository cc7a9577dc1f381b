package cluster

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/system"
	"printq/node"
	"printq/node/authority"
	"printq/node/backup"
	"printq/node/peer"
	"printq/queue"
)

const afterRestore = `The result is a new cluster with one member. Unfinished jobs are held and printers are stopped,
because the old cluster may have printed more than this data shows. Access tokens and people can only
submit jobs until you run printq token confirm. The command reports what may be lost and what to do
next. You do not need a running member. After an error or a crash, run the command again.

Run the command as root or as the user that runs the member. When you run it as root, the files
belong to the directory's owner. If the deb or rpm package is installed, a new directory belongs to
the user printq.`

func RestoreCmd(a *cli.App) *cobra.Command {
	var dir string
	var keyFiles []string
	c := &cobra.Command{
		Use: "restore FILE --data DIR", Short: "Create a new cluster from a backup",
		Long:    "Restore a backup into an empty data directory. Use - to read from standard input.\n\n" + afterRestore,
		Example: "  printq restore printq.backup --data /var/lib/printq --identity key.txt", Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if dir == "" {
				return cli.Usage("--data is missing: name an empty directory for the new member")
			}
			var made *node.Restored
			err := readBackup(c.Context(), a, args[0], keyFiles, func(r *backup.Reader) (err error) {
				var ca *authority.Authority
				if r.Header.Authority != "" {
					if ca, err = authority.Parse([]byte(r.Header.Authority)); err != nil {
						return err
					}
				}
				return a.WriteData(dir, true, func(dir string) (err error) {
					made, err = node.Restore(dir, r, ca)
					return err
				})
			})
			if err != nil {
				return fmt.Errorf("nothing was restored: %w", err)
			}
			return printRestored(a, dir, made)
		},
	}
	c.Flags().StringVar(&dir, "data", "", "write the new member's data to `DIR`")
	identityFlag(c, &keyFiles)
	return c
}

func RecoverCmd(a *cli.App) *cobra.Command {
	var dir string
	var gone bool
	c := &cobra.Command{
		Use: "recover --data DIR --others-are-gone", Short: "Create a new cluster from the last surviving member",
		Long: `Recover from the data directory of one member, after a majority of the members is permanently lost.
Stop that member first. Its disk needs space for a second copy of the data.

If the lost members come back, the recovered member rejects them, and they stop permanently.

` + afterRestore,
		Example: "  printq recover --data /var/lib/printq --others-are-gone", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			switch {
			case dir == "":
				return cli.Usage("--data is missing: name the directory of the member that is left")
			case !gone:
				return cli.Usage("this gives up the other members, and any jobs that only they have: if one of them can be started again, " +
					"do that; if not, add --others-are-gone")
			}
			var made *node.Restored
			err := a.WriteData(dir, false, func(dir string) (err error) {
				made, err = node.Recover(c.Context(), dir, func(m *queue.Member) bool { return peer.Runs(c.Context(), m, 2*time.Second) })
				return err
			})
			if err != nil {
				return fmt.Errorf("nothing was changed: %w", err)
			}
			return printRestored(a, dir, made)
		},
	}
	c.Flags().StringVar(&dir, "data", "", "recover from the data directory `DIR`")
	c.Flags().BoolVar(&gone, "others-are-gone", false, "confirm that the other members are permanently lost")
	return c
}

// A restoreReport is the answer of printq restore and printq recover.
type restoreReport struct {
	Cluster      string    `json:"cluster"`
	Member       uint64    `json:"member"`
	OldCluster   string    `json:"old_cluster"`
	AsOf         time.Time `json:"as_of"`
	LastSeq      uint64    `json:"last_seq"`
	LastJob      uint64    `json:"last_job"`
	NextJob      uint64    `json:"next_job"`
	Printers     int       `json:"printers"`
	Held         int       `json:"held"`
	InDoubt      int       `json:"in_doubt"`
	Damaged      []uint64  `json:"damaged,omitempty"`
	NewAuthority bool      `json:"new_authority"`
	Tokens       []string  `json:"tokens"` // that the new cluster knows, as ID NAME ROLES
	Sites        int       `json:"sites,omitempty"`
}

func printRestored(a *cli.App, dir string, m *node.Restored) error {
	r := &restoreReport{
		Cluster: m.Cluster, Member: m.Member, OldCluster: m.Old.Cluster, AsOf: m.Old.Time, LastSeq: m.Old.Seq, LastJob: m.Old.LastJob,
		NextJob: m.NextJob, Printers: m.Old.Printers, Held: m.Held, InDoubt: m.InDoubt, Damaged: m.Damaged, NewAuthority: m.NewAuthority,
		Tokens: []string{}, Sites: m.Old.Sites,
	}
	for _, t := range m.Old.Tokens {
		if t.Expires == 0 || t.Expires > time.Now().UnixNano() {
			r.Tokens = append(r.Tokens, fmt.Sprintf("%d %s %s", t.Id, t.Name, strings.Join(t.Roles, ",")))
		}
	}
	return cli.PrintOne(a, r, func(w io.Writer) {
		cli.Fact(w, "cluster", fmt.Sprintf("%s with member %d, in place of %s", r.Cluster, r.Member, r.OldCluster))
		cli.Fact(w, "data as of", fmt.Sprintf("%s: job %d, log line %d", backupAge(r.AsOf, time.Now()), r.LastJob, r.LastSeq))
		cli.Fact(w, "printers", fmt.Sprintf("%d, all stopped", r.Printers))
		cli.Fact(w, "held jobs", fmt.Sprintf("%d, of them in doubt: %d", r.Held, r.InDoubt))
		cli.Fact(w, "next job", r.NextJob)
		r.writeLosses(w, cli.Printable(dir))
		fmt.Fprintf(w, `
Next:
  1. Make sure that no member of the old cluster runs.
  2. %s
  3. Revoke tokens again, and confirm the rest:                    %s
  4. See what the printers know about the held jobs:               printq jobs --state held
  5. Let those go on that are safe to print:                       printq job release --restored
     Check the paper for the others, and cancel what has printed:  printq job cancel ID
     Release the rest, which can print pages twice:                printq job release --restored --unconfirmed
  6. Let the printers print:                                       printq printer adopt --all
  7. Add two members:                                              printq member add
`, cli.Printable(startStep(a.Installed, dir)), cli.Printable("printq --server "+cli.ShellWord(asServer(dir))+" token confirm"))
	})
}

// startStep says how to start the new member: by the package's service, if the directory is meant for that.
func startStep(i *cli.Installation, dir string) string {
	step := func(what, command string) string { return fmt.Sprintf("%-62s%s", what+":  ", command) }
	user, packaged := i.Account()
	owner, _ := system.OwnerOf(dir)
	ofService := packaged && sameDir(dir, i.DataDir())
	if !ofService && (!packaged || owner != user) {
		return step("Start this member, with its --http, --peer and device flags", "printq serve --data "+dir)
	}
	command := "sudo printq setup" // which gives a restored member its addresses
	if last, err := node.Remembered(dir); err == nil && last.Peer != "" {
		command = "sudo systemctl start printq"
		if !i.Service.Managed() {
			command = fmt.Sprintf("runuser -u %s -- printq serve --config %s", i.User, i.Config)
		}
	}
	switch {
	case !ofService:
		abs, _ := filepath.Abs(dir)
		return step(fmt.Sprintf("Set data = %q in %s, and start this member", abs, i.Config), command)
	case os.Geteuid() == 0 && owner != user:
		command = fmt.Sprintf("sudo chown -R %s: %s; %s", i.User, dir, command)
	}
	return step("Start this member", command)
}

func sameDir(a, b string) bool {
	first, err1 := os.Stat(a)
	second, err2 := os.Stat(b)
	return err1 == nil && err2 == nil && os.SameFile(first, second)
}

// writeLosses says what the data cannot show.
func (r *restoreReport) writeLosses(w io.Writer, dir string) {
	fmt.Fprintf(w, `
May be lost, if it came after that time:
  - jobs after job %d, and their idempotency keys: such a job prints again if its sender repeats it
  - cancellations, holds and moves of the held jobs, and changes to printers and their allowed networks
  - log lines after line %d
`, r.LastJob, r.LastSeq)
	if len(r.Damaged) > 0 {
		fmt.Fprintf(w, "\nThe documents of these jobs are damaged. Cancel them, and have them sent again: %s\n", strings.Trim(fmt.Sprint(r.Damaged), "[]"))
	}
	if len(r.Tokens) > 0 {
		fmt.Fprintln(w, "\nThese access tokens may have been revoked since. Like people who sign in, they can only submit jobs until step 3:")
		for _, t := range r.Tokens {
			fmt.Fprintln(w, "  "+cli.Printable(t))
		}
	}
	if r.Sites > 0 {
		fmt.Fprintln(w, "\nSites have the keys of that time. Check printq site list, and add, renew or remove again those that changed since.")
	}
	if r.NewAuthority {
		fmt.Fprintf(w, `
The cluster has a new certificate authority, so clients that use TLS will refuse it:
  - on this machine, make everybody a new access token for printq login: printq --server %s token new NAME --rotate
  - give programs and browsers the output of printq ca
  - on computers with CUPS, delete the certificates that it has stored for these members (/etc/cups/ssl, ~/.cups/ssl)
`, asServer(dir))
		if r.Sites > 0 {
			fmt.Fprintln(w, "  - let every site join again, with a code from printq site renew NAME")
		}
	}
}

// asServer returns a data directory as a value of --server, which takes a name without a slash for a host.
func asServer(dir string) string {
	if strings.ContainsRune(dir, filepath.Separator) {
		return dir
	}
	return "." + string(filepath.Separator) + dir
}
