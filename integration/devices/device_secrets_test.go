package devices

import (
	"bytes"
	"context"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// planted is a password that must be found nowhere but in the file of --device-secrets and at the device.
const planted = "Xyzzy-planted"

// guarded is a device that refuses every password, and notes that it got the planted one.
func guarded(t *testing.T, start func(http.Handler) *httptest.Server) (address string, got *atomic.Bool) {
	got = new(atomic.Bool)
	s := start(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, password, _ := r.BasicAuth()
		if password == planted || r.Header.Get("Authorization") == "Bearer "+planted {
			got.Store(true)
		}
		w.WriteHeader(http.StatusUnauthorized)
	}))
	s.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	t.Cleanup(s.Close)
	return s.Listener.Addr().String(), got
}

// The password of a device is in no answer, no message, no log and no file of a member.
func TestPlantedPassword(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	ippAddr, ippGot := guarded(t, httptest.NewServer)
	headAddr, headGot := guarded(t, httptest.NewTLSServer)
	secrets := filepath.Join(t.TempDir(), "secrets")
	text := fmt.Sprintf("ipp://eve@%s %s\nhead://%s %[2]s\n", ippAddr, planted, headAddr)
	if err := os.WriteFile(secrets, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	c := harness.StartCluster(ctx, t, "--device-secrets", secrets, "--log-level", "debug")
	for name, uri := range map[string]string{"ipp": "ipp://eve@" + ippAddr + "/ipp/print", "head": "head://" + headAddr} {
		if err := c.Call(ctx, http.MethodPut, "/v1/printers/"+name, api.PrinterSettings{Device: uri}, nil); err != nil {
			t.Fatal(err)
		}
	}
	harness.Until(ctx, t, "both devices have the password", func() bool { return ippGot.Load() && headGot.Load() })
	harness.Until(ctx, t, "both printers say what is wrong", func() bool {
		var all api.Printers
		err := c.Call(ctx, http.MethodGet, "/v1/printers", nil, &all)
		return err == nil && len(all.Printers) == 2 && all.Printers[0].Status[0].Detail != "" && all.Printers[1].Status[0].Detail != ""
	})
	refusePasswords(ctx, c)
	searchAnswers(ctx, c)
	c.Kill(c.Members...)
	for _, m := range c.Members {
		searchFiles(t, m.Dir)
		searchFiles(t, m.Output)
	}
}

// refusePasswords checks that a device is not set if its URI contains a password, and that the refusal does not repeat it.
func refusePasswords(ctx context.Context, c *harness.Cluster) {
	c.T.Helper()
	for _, uri := range []string{
		"ipp://eve:" + planted + "@10.0.0.1/ipp/print", "ipps://:" + planted + "@p/", "ipp://eve:a/" + planted + "@p/", "ipp://eve:a@" + planted + "@p/",
		"ipp://eve:%zz" + planted + "@p/", "ipp://eve:a?" + planted + "@p/", "ipp://eve:a#" + planted + "@p/", "socket://eve:" + planted + "@p", "head://" + planted + "@p",
		"http://eve:" + planted + "@p", "ipp:eve:" + planted + "@p", "ipps://p/?password=" + planted, "socket://p?password=" + planted,
		"tray:/a?password=" + planted, "ipp://eve:" + planted + "\x01@p",
	} {
		err := c.Call(ctx, http.MethodPut, "/v1/printers/x", api.PrinterSettings{Device: uri}, nil)
		if err == nil || strings.Contains(err.Error(), planted) {
			c.T.Errorf("%s: %v", uri, err)
		}
		if strings.Contains(uri, "ipp://eve:") && !strings.Contains(uri, "\x01") && !strings.Contains(err.Error(), "--device-secrets") {
			c.T.Errorf("%s: the refusal does not say where the password belongs: %v", uri, err)
		}
	}
}

// searchAnswers looks for the planted password in what members and commands say.
func searchAnswers(ctx context.Context, c *harness.Cluster) {
	c.T.Helper()
	for _, m := range c.Members {
		for _, path := range []string{"/v1/printers", "/v1/printers/ipp", "/v1/printers/head", "/v1/cluster", "/v1/log", "/v1/jobs", "/readyz", "/metrics"} {
			header, body, err := m.Do(ctx, &harness.Request{Method: http.MethodGet, Path: path})
			if err != nil || strings.Contains(fmt.Sprint(header), planted) || bytes.Contains(body, []byte(planted)) {
				c.T.Errorf("member %d: %s: %v\n%s", m.ID, path, err, body)
			}
		}
		for _, words := range []string{"status", "printers", "printer show ipp", "printer show head", "log"} {
			said := harness.Command(ctx, c.T, append(strings.Fields(words), "--server", m.Addr)...)
			if said.Code != 0 || strings.Contains(said.Stdout+said.Stderr, planted) {
				c.T.Errorf("%s: %+v", words, said)
			}
		}
	}
}

func searchFiles(t *testing.T, dir string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		b, err := os.ReadFile(path)
		if bytes.Contains(b, []byte(planted)) {
			t.Errorf("%s contains the password", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// A member that lacks the password of a device says so while another member leads.
func TestMemberWithoutPassword(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.NewCluster(t)
	secrets := filepath.Join(c.Dir, "secrets")
	if err := os.WriteFile(secrets, []byte("head://till-3 s\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, m := range c.Members {
		m.Args = []string{"--device-secrets", secrets}
	}
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	follower := c.Others(c.Leader(ctx))[0]
	c.Kill(follower)
	follower.Args = nil
	c.Start(follower)
	c.Ready(ctx, follower)
	if err := c.Others(follower)[0].Call(ctx, http.MethodPut, "/v1/printers/tills", api.PrinterSettings{Device: "head://till-3"}, nil); err != nil {
		t.Fatal(err)
	}
	harness.Until(ctx, t, "the follower has the printer", func() bool {
		s := follower.Status(ctx)
		return s != nil && s.Leader != uint64(follower.ID) && len(s.Alarms) > 0
	})
	said := harness.Command(ctx, t, "status", "--server", strings.Join(c.Addrs, ","))
	want := fmt.Sprintf(`member %d: printer tills will not print while this member leads: device "head://till-3"`, follower.ID)
	if !strings.Contains(said.Stdout, want) || !strings.Contains(said.Stdout, "--device-secrets") || strings.Count(said.Stdout, "ALARM") != 1 {
		t.Errorf("printq status: %+v", said)
	}
}
