package transport_test

import (
	"context"
	"errors"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/device"
	"printq/printer/reach"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
)

func TestTwoNamesTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		policy := reach.Unlimited()
		named := func(name string) *Device {
			d, err := NewSocket("//"+name, url.Values{"pjl": {"off"}}, policy)
			if err != nil {
				t.Fatal(err)
			}
			d.Dialer = func(context.Context) (stream.Conn, error) {
				here, _ := net.Pipe() // all have the same address
				return here, nil
			}
			t.Cleanup(d.Printer.Abort)
			return d
		}
		a, b := named("a"), named("b")
		if _, err := a.Ready(t.Context(), TextJob(1)); err != nil {
			t.Fatal(err)
		}
		if _, err := b.Ready(t.Context(), TextJob(1)); !errors.Is(err, device.ErrUsed) {
			t.Fatalf("during the other's job: %v", err)
		}
		if s, err := a.Open(t.Context(), device.Opening{Midway: true}); err != nil || s.Address != "pipe" {
			t.Fatal(s.Address, err)
		}
		if _, err := b.Ready(t.Context(), TextJob(1)); !errors.Is(err, device.ErrUsed) {
			t.Fatalf("after a failover in the other's job: %v", err)
		}
		if _, err := a.Ready(t.Context(), TextJob(1)); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		time.AfterFunc(time.Second, func() { a.Release() })
		if _, err := b.Ready(t.Context(), TextJob(1)); err != nil {
			t.Errorf("after the other's job: %v", err)
		}
		synctest.Wait()
	})
}

func TestTwoPathsTakeTurns(t *testing.T) {
	path, policy := filepath.Join(t.TempDir(), "port"), reach.Unlimited()
	if err := os.Symlink(path, path+"-by-id"); err != nil {
		t.Skip(err)
	}
	synctest.Test(t, func(t *testing.T) {
		for i, name := range []string{path, path + "-by-id"} {
			d, err := NewPort(name, nil, policy)
			if err != nil {
				t.Fatal(err)
			}
			defer d.Printer.Abort()
			if _, err := d.Ready(t.Context(), TextJob(1)); errors.Is(err, device.ErrUsed) != (i == 1) {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}
