package http

import (
	"context"
	"errors"
	"io"
	nethttp "net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/node/backup"
)

type snapshotFunc func(io.Writer) error

func (f snapshotFunc) Backup(_ context.Context, w io.Writer) error { return f(w) }
func (f snapshotFunc) BackupBytes() int64                          { return 5 }
func (f snapshotFunc) BackupReserve() int64                        { return 0 }
func (f snapshotFunc) CheckLines(context.Context) error            { return nil }

func (f snapshotFunc) BackupWithDamagedLog(_ context.Context, w io.Writer) error { return f(w) }

func withSnapshot(text string, then func() error) func(*Options) {
	return func(o *Options) {
		o.Backups = snapshotFunc(func(w io.Writer) error {
			if _, err := io.WriteString(w, text); err != nil || then == nil {
				return err
			}
			return then()
		})
	}
}

func TestOnlyAnEncryptedBackupHasTheAuthority(t *testing.T) {
	//lint:ignore SA1019 Most owners have such keys.
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	s := newServer(t, nodetest.New("p"), withSnapshot("state", nil))
	for body, encrypted := range map[string]bool{"": false, `{"recipients":["` + key.Recipient().String() + `"]}`: true} {
		r, err := backup.Open(ask(s, "POST", "/v1/backup", body).Body, []age.Identity{key})
		if err != nil {
			t.Fatal(err)
		}
		state, err := io.ReadAll(r)
		if hasKey := strings.Contains(r.Header.Authority, "PRIVATE KEY"); string(state) != "state" || err != nil || r.Encrypted != encrypted || hasKey != encrypted {
			t.Errorf("%s: %q, %v, encrypted %v, with the key %v", body, state, err, r.Encrypted, hasKey)
		}
	}
	if w := ask(s, "POST", "/v1/backup", `{"recipients":["age1typo"]}`); w.Code != nethttp.StatusBadRequest {
		t.Errorf("a wrong recipient: %d %s", w.Code, w.Body)
	}
}

func TestBackupIsLoggedFirstAndCountsWhenSaved(t *testing.T) {
	n := nodetest.New("p")
	var s *Server
	s = newServer(t, n, withSnapshot("state", func() error {
		if lines, _ := n.Lines(n.Cluster().Seq, 1); !strings.Contains(string(lines[0].JSON), `"type":"backup-begun","encrypted":false,"why":"nightly"`) {
			t.Errorf("the last line is %s", lines[0].JSON)
		}
		if w := ask(s, "POST", "/v1/backup", ""); w.Code != nethttp.StatusServiceUnavailable {
			t.Errorf("a second backup at the same time: %d", w.Code)
		}
		return nil
	}))
	ask(s, "POST", "/v1/backup", `{"why":"nightly"}`)
	if c := decodeAs[api.Cluster](t, ask(s, "GET", "/v1/cluster", "")); !c.Backup.IsZero() {
		t.Errorf("a backup of %v counts before it is saved", c.Backup)
	}
	saved := ask(s, "POST", "/v1/backup/saved", `{"begun":"2020-01-01T00:00:00Z","sha256":"`+strings.Repeat("ab", 32)+`"}`)
	if c := decodeAs[api.Cluster](t, saved); !c.Backup.Equal(time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)) {
		t.Errorf("the backup is of %v", c.Backup)
	}
	if metrics := ask(s, "GET", "/metrics", "").Body.String(); !strings.Contains(metrics, "printq_backup_timestamp_seconds 1.5778368e+09") {
		t.Errorf("the metrics lack the backup:\n%s", metrics)
	}
}

func TestFailedBackupAbortsTheResponse(t *testing.T) {
	s := newServer(t, nodetest.New("p"), withSnapshot("state", func() error { return errors.New("bad disk") }))
	server := httptest.NewServer(s.Handler())
	defer server.Close()
	resp, err := server.Client().Post(server.URL+"/v1/backup", "application/json", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if _, err := io.ReadAll(resp.Body); resp.StatusCode != nethttp.StatusOK || err == nil {
		t.Errorf("status %d, and the body ends with %v", resp.StatusCode, err)
	}
}
