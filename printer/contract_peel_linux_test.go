package printer

import (
	"slices"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/document"
)

// slowPeelTime is how long each label waits to be taken. It is longer than a planned restart waits for a printer.
const slowPeelTime = 3 * time.Minute

// atPeelingTSC runs a scenario directly and at a site. The function restart restarts whichever program drives the printer.
func atPeelingTSC(t *testing.T, name string, scenario func(s *station, restart func())) {
	p := defaultPrinter{
		uri: stationSocket + "status=tspl&dpi=203", model: emulator.TSCTE210, format: document.TSPL,
		sheet: "SIZE 4,6\r\nCLS\r\nTEXT 0,0,\"1\",0,1,1,\"sheet%d\"\r\nPRINT 1\r\n",
		batch: "SIZE 4,6\r\nCLS\r\nTEXT 0,0,\"1\",0,1,1,\"sheet%d\"\r\nPRINT %d\r\n",
	}
	p.model.Thermal.PeelTime = slowPeelTime
	for _, way := range []string{direct, atShop} {
		t.Run(name+"/"+way, func(t *testing.T) {
			atStation(t, p, way, 1, func(s *station) {
				restart := s.restartLeader
				if way == atShop {
					restart = s.restartAgent
				}
				scenario(s, restart)
				time.Sleep(slowPeelTime) // the emulator's timer
				if got := s.paper(); !slices.Equal(got, s.ordered) {
					s.t.Errorf("labels %v are out, want %v", got, s.ordered)
				}
			})
		})
	}
}

func (s *station) wantNoAlarm() {
	s.t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if alarms := s.state.Alarms("p"); len(alarms) > 0 {
		s.t.Errorf("alarms: %v", alarms)
	}
}

// A job completes when its last label waits to be taken, and no sooner. A planned restart then disturbs neither that job nor the next.
func TestContractLastLabelWaitsAtTSC(t *testing.T) {
	t.Parallel()
	for shape, labels := range map[string]int{"label": 1, "file": 3, "batch": 3} {
		atPeelingTSC(t, shape, func(s *station, restart func()) {
			s.order(labels, shape == "batch")
			s.order(1, false)
			for n := 1; n <= labels; n++ {
				s.awaitSheets(n)
				time.Sleep(3 * time.Second)
				if got := s.resultOf(1); (got == "sent") != (n == labels) {
					s.t.Errorf("after %d of %d labels, the job is %s", n, labels, got)
				}
			}
			began := time.Now()
			restart()
			if took := time.Since(began); took > 10*time.Second {
				s.t.Errorf("the restart took %v", took)
			}
			time.Sleep(time.Minute)
			s.wantNoAlarm()
			time.Sleep(2 * slowPeelTime)
			s.wantResult(1, "sent")
			s.wantResult(2, "sent")
		})
	}
}

// After a fault, the printer may present a blank label, so the job waits until its last label has been taken.
func TestContractFaultAtPeelingTSC(t *testing.T) {
	t.Parallel()
	atPeelingTSC(t, "batch", func(s *station, _ func()) {
		s.order(2, true)
		s.awaitSheets(1)
		s.zebra.OpenCover()
		time.Sleep(10 * time.Second)
		s.zebra.CloseCover()
		s.awaitSheets(2)
		time.Sleep(time.Minute)
		if got := s.resultOf(1); got == "sent" {
			s.t.Error("the job has completed while a label waits")
		}
		time.Sleep(slowPeelTime)
		s.wantResult(1, "sent")
	})
}
