package stream

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"printq/printer/device"
	"printq/printer/reach"
)

func TestTwoNamesTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		policy := reach.Unlimited()
		named := func(name string) *Device {
			d, err := Socket("//"+name, nil, policy)
			if err != nil {
				t.Fatal(err)
			}
			d.dial = func(context.Context) (Conn, error) {
				here, _ := net.Pipe() // all have the same address
				return here, nil
			}
			t.Cleanup(d.abort)
			return d
		}
		a, b := named("a"), named("b")
		if _, err := a.Ready(t.Context(), textJob(1)); err != nil {
			t.Fatal(err)
		}
		if _, err := b.Ready(t.Context(), textJob(1)); !errors.Is(err, device.ErrUsed) {
			t.Fatalf("during the other's job: %v", err)
		}
		time.AfterFunc(time.Second, func() { a.Release() })
		if _, err := b.Ready(t.Context(), textJob(1)); err != nil {
			t.Errorf("after the other's job: %v", err)
		}
		synctest.Wait()
	})
}
