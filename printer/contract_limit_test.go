package printer

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/printer/agent"
	"printq/printer/stream"
)

func (x *route) limitJobs(n int) { x.useOption(fmt.Sprint("jobs=", n)) }

// useOption adds an option to the URI of the printer.
func (x *route) useOption(option string) {
	separator := "?"
	if strings.Contains(x.uri, "?") {
		separator = "&"
	}
	x.printer("p", x.uri+separator+option)
	time.Sleep(time.Minute)
}

// wantJobsAtOnce prints several jobs, and checks the maximum number that were in the device at the same time.
func (x *route) wantJobsAtOnce(want int) {
	x.t.Helper()
	x.submitJobs()
	most := 0
	for began := time.Now(); len(x.zebra.Pages()) < runOfJobs && time.Since(began) < 10*time.Minute; time.Sleep(50 * time.Millisecond) {
		most = max(most, len(x.drive().Ahead())+1)
	}
	if most != want {
		x.t.Errorf("%d jobs at once, want %d", most, want)
	}
	x.shows("done")
	x.wantSheets(runOfJobs, 0)
}

func TestContractJobLimit(t *testing.T) {
	t.Parallel()
	for _, n := range []int{1, 2} {
		onAllWays(t, fmt.Sprint("jobs=", n), allMoving, func(x *route) {
			x.limitJobs(n)
			x.wantJobsAtOnce(n)
		})
	}
	onAllWays(t, "the window inside a job stays", "laser", func(x *route) {
		x.limitJobs(1)
		began := time.Now()
		x.submitSheets(1, 8, 0)
		if x.awaitSheets(8); time.Since(began) > 25*time.Second {
			x.t.Errorf("8 pages took %v", time.Since(began))
		}
	})
	onAllWays(t, "cancel all", "laser", func(x *route) {
		x.limitJobs(1)
		x.submitJobs()
		time.Sleep(5 * time.Second)
		for job := uint64(runOfJobs); job > 0; job-- {
			x.callOff(job, false)
		}
		x.shows("done, canceled")
		x.wantSheets(1, 0)
	})
}

func TestJobLimitInAgentURI(t *testing.T) {
	t.Parallel()
	onWay(t, behindHead, contractPrinters["laser"].model, withPJL, func(x *route) {
		x.server.Load().Close()
		s, err := newAgent(agent.Options{Dir: x.dir, Printer: stream.New("printer", x.connect, x.options), URI: routeURI + "?jobs=1", Secret: "secret"})
		if err != nil {
			x.t.Fatal(err)
		}
		x.server.Store(s)
		x.lead()
		x.wantJobsAtOnce(1)
	})
}

func TestBadJobLimit(t *testing.T) {
	for _, value := range []string{"", "0", "9", "auto"} {
		if _, err := Open(routeURI + "?jobs=" + value); !errors.Is(err, ErrURI) || !strings.Contains(err.Error(), "jobs must be 1 to 8") {
			t.Errorf("jobs=%s: %v", value, err)
		}
	}
}
