package cluster

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/texts"
	"printq/node/backup"
)

func BackupCmd(a *cli.App) *cobra.Command {
	var request api.Backup
	var keyFiles []string
	c := &cobra.Command{
		Use: "backup FILE", Short: "Back up the cluster, or verify a backup",
		Long: `Save a consistent copy of all printers, jobs, documents, access tokens and the audit log to FILE.
Use - for standard output. The cluster keeps printing during the backup.

Use --recipient to encrypt the backup with a public key from age-keygen. Only encrypted backups
include the cluster's certificate authority. After you restore an unencrypted backup, clients must
trust a new authority, and users of printq login need new tokens. After any restore, the backup's
tokens can only submit jobs until you run printq token confirm.

An existing FILE is replaced only if it is a printq backup, and only when the new backup is
complete.`,
		Example: "  printq backup printq.backup --recipient age1…\n  printq backup - -R recipients.txt | rclone rcat remote:printq.backup",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if request.Recipients, err = recipientsOf(request.Recipients, keyFiles); err != nil {
				return err
			}
			c, err := a.Client()
			if err != nil {
				return err
			}
			return backUp(cmd.Context(), a, c, args[0], request)
		},
	}
	c.Flags().StringArrayVarP(&request.Recipients, "recipient", "r", nil, "encrypt with this age public `KEY`; repeatable")
	c.Flags().StringArrayVarP(&keyFiles, "recipients-file", "R", nil, "encrypt with the age public keys in `FILE`, one per line")
	c.Flags().BoolVar(&request.AllowDamagedLog, "allow-damaged-log", false, "back up the jobs even if the audit log has corrupt lines")
	a.CauseFlags(c, &request.Cause)
	c.AddCommand(newBackupVerifyCmd(a))
	return c
}

// recipientsOf adds the keys in the files, and checks all of them before any is sent to a server.
func recipientsOf(keys, files []string) ([]string, error) {
	for _, file := range files {
		text, err := texts.ReadFile(file)
		if err != nil {
			return nil, cli.Usage("--recipients-file: %v", err)
		}
		before := len(keys)
		for line := range strings.Lines(string(text)) {
			if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
				keys = append(keys, line)
			}
		}
		if len(keys) == before { // the backup would not be encrypted
			return nil, cli.Usage("--recipients-file: %s has no key", file)
		}
	}
	if _, err := backup.Recipients(keys); err != nil {
		return nil, cli.Usage("%v", err)
	}
	return keys, nil
}

// A savedBackup is the answer of printq backup.
type savedBackup struct {
	File      string    `json:"file"`
	Bytes     int64     `json:"bytes"`
	SHA256    string    `json:"sha256"`
	Begun     time.Time `json:"begun"`
	Encrypted bool      `json:"encrypted"`
}

func backUp(ctx context.Context, a *cli.App, c *client.Client, file string, request api.Backup) error {
	saved := savedBackup{File: file, Encrypted: len(request.Recipients) > 0}
	download := func(w io.Writer) error { return download(ctx, a, c, request, w, &saved) }
	report := *a
	var err error
	switch {
	case file != "-":
		err = replaceBackup(file, download)
	case a.StdoutTerminal:
		err = cli.Usage("a backup is not for a terminal: name a file, or redirect standard output")
	default:
		report.Stdout, err = a.Stderr, download(a.Stdout)
	}
	if err != nil {
		return err
	}
	record := api.BackupSaved{Begun: saved.Begun, SHA256: saved.SHA256, Encrypted: saved.Encrypted, Cause: request.Cause}
	err = c.Call(ctx, &client.Request{Method: http.MethodPost, Path: "/v1/backup/saved", Repeatable: true}, record, nil)
	if p, ok := errors.AsType[*api.Problem](err); ok && p.Type == api.ProblemState { // expected of a member that has lost its files
		fmt.Fprintln(a.Stderr, "printq: the backup is complete. printq status will not show it, because this member cannot record anything now")
	} else if err != nil {
		fmt.Fprintln(a.Stderr, "printq: the backup is complete, but printq status will not show it: "+cli.Printable(cli.OneLine(err)))
	}
	return cli.PrintOne(&report, saved, func(w io.Writer) {
		cli.Fact(w, "saved", fmt.Sprintf("%s, %d bytes", saved.File, saved.Bytes))
		cli.Fact(w, "sha256", saved.SHA256)
		cli.Fact(w, "encrypted", encryption(saved.Encrypted))
	})
}

func encryption(encrypted bool) string {
	if encrypted {
		return "yes; it has the certificate authority"
	}
	return "no: whoever has the file can read the documents; it lacks the certificate authority"
}

// backupSilence is how long a server may send nothing of a backup. It first checks its state, which may be large.
const backupSilence = 10 * time.Minute

// download writes a backup to w, and describes it in saved.
func download(ctx context.Context, a *cli.App, c *client.Client, request api.Backup, w io.Writer, saved *savedBackup) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	r := &client.Request{Method: http.MethodPost, Path: "/v1/backup", Repeatable: true}
	if err := r.SetJSON(request); err != nil {
		return err
	}
	resp, err := c.Do(ctx, r)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if saved.Begun, err = time.Parse(time.RFC3339, resp.Header.Get(api.HeaderBackupBegun)); err != nil {
		return fmt.Errorf("%s did not answer with a backup: is it printq?", resp.Request.URL.Host)
	}
	size, _ := strconv.ParseInt(resp.Header.Get(api.HeaderBackupBytes), 10, 64) // without it, there is no bar
	if saved.File != "-" {
		reserve, _ := strconv.ParseInt(resp.Header.Get(api.HeaderBackupReserve), 10, 64)
		if err := checkRoom(filepath.Dir(saved.File), size, a.Servers(), reserve); err != nil {
			return err
		}
	}
	bar := a.NewBar(saved.File, size)
	defer bar.Done()
	silent := time.AfterFunc(backupSilence, func() { cancel(fmt.Errorf("nothing came for %v", backupSilence)) })
	defer silent.Stop()
	body, sum := &watchedReader{r: bar.Reader(resp.Body), alive: func() { silent.Reset(backupSilence) }}, sha256.New()
	if saved.Bytes, err = io.Copy(io.MultiWriter(w, sum), body); body.err != nil && errors.Is(context.Cause(ctx), context.Canceled) {
		return fmt.Errorf("the backup was interrupted after %d bytes", saved.Bytes)
	} else if body.err != nil {
		if reason := failureOf(ctx, c, resp); reason != "" {
			return fmt.Errorf("the backup broke off after %d bytes; member %s says: %s", saved.Bytes, resp.Header.Get(api.HeaderMember), reason)
		}
		return fmt.Errorf("the backup broke off after %d bytes: %w; the log of member %s may say why",
			saved.Bytes, cmp.Or(context.Cause(ctx), err), resp.Header.Get(api.HeaderMember))
	}
	saved.SHA256 = hex.EncodeToString(sum.Sum(nil))
	return err
}

// failureOf asks the member that aborted a backup for its reason. It returns "" if that member is gone or older than 0.16.
func failureOf(ctx context.Context, c *client.Client, aborted *http.Response) string {
	var failure api.BackupFailure
	query := url.Values{"begun": {aborted.Header.Get(api.HeaderBackupBegun)}}
	server, _, _ := strings.Cut(aborted.Request.URL.String(), "/v1/backup")
	_ = c.Only(server).Within(3*time.Second).Get(ctx, "/v1/backup/failure", query, &failure)
	return failure.Reason
}

// A watchedReader reports each read, and keeps its error to tell it from one of writing.
type watchedReader struct {
	r     io.Reader
	alive func()
	err   error
}

func (w *watchedReader) Read(p []byte) (int, error) {
	n, err := w.r.Read(p)
	w.alive()
	if !errors.Is(err, io.EOF) {
		w.err = err
	}
	return n, err
}

// backupAge says how old the newest backup is.
func backupAge(begun, now time.Time) string {
	if begun.IsZero() {
		return "none yet: printq backup FILE"
	}
	return fmt.Sprintf("%s (%s)", ago(now.Sub(begun)), begun.UTC().Format(time.RFC3339))
}

func ago(d time.Duration) string {
	switch {
	case d < time.Minute:
		return "just now"
	case d < 2*time.Minute:
		return "a minute ago"
	case d < 2*time.Hour:
		return fmt.Sprintf("%d minutes ago", d/time.Minute)
	case d < 48*time.Hour:
		return fmt.Sprintf("%d hours ago", d/time.Hour)
	}
	return fmt.Sprintf("%d days ago", d/(24*time.Hour))
}
