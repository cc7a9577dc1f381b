package cluster

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	nethttp "net/http"
	"os"
	"strconv"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/node"
	"printq/node/backup"
	"printq/node/consensus"
	"printq/queue"
	"printq/queue/queuepb"
)

// Backups is the part of a [node.Node] that backups are made of.
type Backups interface {
	// Backup writes the state and the live documents.
	Backup(ctx context.Context, w io.Writer) error
	// BackupWithDamagedLog is Backup for a member whose audit log is damaged.
	BackupWithDamagedLog(ctx context.Context, w io.Writer) error
	// CheckLines looks for such damage until ctx ends.
	CheckLines(ctx context.Context) error
	// BackupBytes returns about how many bytes a backup has.
	BackupBytes() int64
	// BackupReserve returns the value of [api.HeaderBackupReserve].
	BackupReserve() int64
}

// backup streams a backup. It holds everybody's documents, so the log names who asked for it before the first byte is sent.
// That entry also makes this member as recent as the leader. If no member can store the entry because all have lost their files,
// the administrator on this host still gets the backup, as is the rule for single documents.
func (h *Handler) backup(w *call.Response, r *nethttp.Request) error {
	var body api.Backup
	cause, err := h.ReadCause(w, r, &body, &body.Cause)
	if err != nil {
		return err
	}
	recipients, err := backup.Recipients(body.Recipients)
	switch {
	case err != nil:
		return call.Invalid("%v", err)
	case h.backups == nil:
		return fmt.Errorf("%w: this member makes no backups", call.ErrNoRoute)
	case !h.backingUp.CompareAndSwap(false, true):
		return fmt.Errorf("%w: this member is already sending a backup", node.ErrFull)
	}
	defer h.backingUp.Store(false)
	write, err := h.backupSource(r.Context(), body.AllowDamagedLog)
	if err != nil {
		return err
	}
	header := backup.Header{Begun: time.Now().UTC(), Software: h.version}
	err = h.recordBackup(w, r, &queuepb.RecordBackup{Encrypted: len(recipients) > 0, Cause: cause})
	if errors.Is(err, consensus.ErrAllDataLost) && access.From(r.Context()).Name == queue.Administrator {
		h.Logger.Warn("an administrator saves a backup that the audit log cannot record, because the data directory is lost")
	} else if err != nil {
		return err
	}
	if len(recipients) > 0 {
		if header.Authority, err = h.authorityWithKey(r.Context()); err != nil {
			return err
		}
	}
	w.Header().Set(api.HeaderBackupBegun, header.Begun.Format(time.RFC3339Nano))
	w.Header().Set(api.HeaderBackupBytes, strconv.FormatInt(h.backups.BackupBytes(), 10))
	w.Header().Set(api.HeaderBackupReserve, strconv.FormatInt(h.backups.BackupReserve(), 10))
	w.BeginStream(r, "application/octet-stream")
	if err := w.Push(nil); err != nil { // checking the state may take longer than a client waits for the header
		return err
	}
	err = backup.Write(backupWriter{w}, header, recipients, func(w io.Writer) error { return write(r.Context(), w) })
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = fmt.Errorf("the client read too little of the backup for %v: %w", h.WriteTimeout, err)
	}
	if err != nil && !errors.Is(err, context.Canceled) {
		h.failed.Store(&failedBackup{w.Header().Get(api.HeaderBackupBegun), err})
	}
	return err
}

// A failedBackup is a backup whose response was aborted.
type failedBackup struct {
	begun string
	err   error
}

// backupFailure tells why a backup was aborted. Its own response cannot say so: a client would take a clean end for success.
func (h *Handler) backupFailure(w *call.Response, r *nethttp.Request) error {
	q := call.ParseQuery(r, "begun")
	if q.Err != nil {
		return q.Err
	}
	var failure api.BackupFailure
	if last := h.failed.Load(); last != nil && last.begun == q.Text("begun") {
		failure.Reason = last.err.Error()
	}
	return w.JSON(nethttp.StatusOK, failure)
}

// backupSource returns the function that writes the snapshot. It looks for damage while the response can still tell of it. What
// Backup finds later breaks the connection.
func (h *Handler) backupSource(ctx context.Context, allowDamage bool) (func(context.Context, io.Writer) error, error) {
	if allowDamage {
		return h.backups.BackupWithDamagedLog, nil
	}
	ctx, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
	defer cancel()
	return h.backups.Backup, h.backups.CheckLines(ctx)
}

// A backupWriter gives the client the whole WriteTimeout for each write, however long the member took to prepare it.
type backupWriter struct{ w *call.Response }

func (b backupWriter) Write(p []byte) (int, error) {
	b.w.SetWriteDeadline(time.Now())
	return b.w.Write(p)
}

func (h *Handler) authorityWithKey(ctx context.Context) (string, error) {
	a, err := h.AwaitAuthority(ctx)
	if err != nil {
		return "", err
	}
	text, err := a.Encode()
	return string(text), err
}

// backupSaved records that a backup is stored. Only its receiver knows that.
func (h *Handler) backupSaved(w *call.Response, r *nethttp.Request) error {
	var body api.BackupSaved
	cause, err := h.ReadCause(w, r, &body, &body.Cause)
	if err != nil {
		return err
	}
	sum, err := hex.DecodeString(body.SHA256)
	switch {
	case err != nil:
		return call.Invalid("sha256 must be in hex")
	case body.Begun.Unix() <= 0 || body.Begun.After(time.Now().Add(24*time.Hour)):
		return call.Invalid("begun must be the %s of a backup", api.HeaderBackupBegun)
	}
	err = h.recordBackup(w, r, &queuepb.RecordBackup{Saved: body.Begun.UnixNano(), Encrypted: body.Encrypted, Sha256: sum, Cause: cause})
	if errors.Is(err, consensus.ErrAllDataLost) { // a retry would not help
		return call.Impossible("%v", consensus.ErrAllDataLost)
	} else if err != nil {
		return err
	}
	return w.JSON(nethttp.StatusOK, h.describeCluster())
}

func (h *Handler) recordBackup(w *call.Response, r *nethttp.Request, m *queuepb.RecordBackup) error {
	answer, err := h.Propose(r.Context(), &queuepb.Command{Body: &queuepb.Command_RecordBackup{RecordBackup: m}}, nil)
	w.At = answer.Position
	return err
}
