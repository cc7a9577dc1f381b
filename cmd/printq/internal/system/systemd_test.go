package system

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestReport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		began := time.Now()
		steps := []func() (ServiceState, error){
			func() (ServiceState, error) { return ServiceState{Starting: true, Status: "reading"}, nil },
			func() (ServiceState, error) { return ServiceState{Status: "waiting\nMAINPID=1"}, nil },
			func() (ServiceState, error) { return ServiceState{Starting: true, Status: "converting"}, nil },
			func() (ServiceState, error) { return ServiceState{}, errors.New("no answer") },
			func() (ServiceState, error) { time.Sleep(time.Minute); return ServiceState{Status: "late"}, nil },
			func() (ServiceState, error) { stop(); return ServiceState{}, ctx.Err() },
		}
		var sent []string
		report(ctx, 2*time.Second, func(context.Context) (ServiceState, error) {
			step := steps[0]
			steps = steps[1:]
			return step()
		}, func(lines ...string) bool {
			sent = append(sent, fmt.Sprint(time.Since(began), " ", strings.Join(lines, "|")))
			return true
		})
		want := []string{
			"0s STATUS=reading|EXTEND_TIMEOUT_USEC=30000000",
			"100ms STATUS=waiting MAINPID=1|READY=1",
			"600ms STATUS=converting|WATCHDOG=1",
			"1m1.6s STATUS=late|WATCHDOG=1",
			"1m2.1s STOPPING=1|STATUS=stopping",
		}
		if !slices.Equal(sent, want) {
			t.Errorf("sent:\n%s", strings.Join(sent, "\n"))
		}
	})
}
