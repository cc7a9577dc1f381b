package laser_test

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	"printq/printer/stream"
	"printq/printer/stream/internal/laser"
	. "printq/printer/stream/internal/streamtest"
	"printq/queue"
)

// A printer that does not know PJL prints the question. So it gets it once, and not at every change of the leader.
func TestSilentPrinterIsAskedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		received := 0
		dial := func(context.Context) (stream.Conn, error) {
			here, there := net.Pipe()
			go func() {
				n, _ := io.Copy(io.Discard, there)
				received += int(n)
			}()
			return here, nil
		}
		learned := ""
		for leader := range 3 {
			state, err := NewDevice("socket://printer", dial, stream.Options{}).Open(t.Context(), device.Opening{Learned: learned})
			if err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
			if asked := received > 0; asked != (leader == 0) {
				t.Errorf("leader %d sent %d bytes", leader, received)
			}
			learned, received = state.Learned, 0
		}
	})
}

// A printer that has answered an earlier leader knows PJL. If it is silent now, it is busy, and not one that cannot answer.
func TestAnsweringPrinterStaysCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &FakePrinter{Status: Ready}
		defer p.End()
		state, err := NewDevice("socket://printer", p.Dial, stream.Options{}).Open(t.Context(), device.Opening{})
		if err != nil {
			t.Fatal(err)
		}
		busy := func(context.Context) (stream.Conn, error) {
			here, there := net.Pipe()
			go func() { _, _ = io.Copy(io.Discard, there) }()
			return here, nil
		}
		if s, err := NewDevice("socket://printer", busy, stream.Options{}).Open(t.Context(), device.Opening{Learned: state.Learned}); !errors.Is(err, device.ErrUsed) {
			t.Errorf("%+v, %v", s, err)
		}
	})
}

// Detection proposes this option for a printer that lists PJL and has not answered.
func TestSleepingPrinterIsCounted(t *testing.T) {
	WithEmulator(t, emulator.Options{}, "pjl=listed", func(x *LabelRig) {
		x.Hang(true)
		time.AfterFunc(12*time.Second, func() { x.Hang(false) })
		if s, err := x.Device.Open(x.T.Context(), device.Opening{}); err != nil || s.Class != queue.Counted {
			x.T.Errorf("%+v, %v", s, err)
		}
	})
}

func TestPrinterWithoutACounterIsWatched(t *testing.T) {
	WithEmulator(t, emulator.LaserJet4, "pjl=on", func(x *LabelRig) {
		if s, err := x.Device.Open(x.T.Context(), device.Opening{}); err != nil || s.Feedback() != queue.ReportsState {
			x.T.Errorf("%+v, %v", s, err)
		}
	})
}

func TestMutePrinterDelaysFewJobs(t *testing.T) {
	WithEmulator(t, emulator.Options{PJL: emulator.PJLMute}, "pjl=listed", func(x *LabelRig) {
		delayed := 0
		for range 60 {
			began := time.Now()
			if _, err := x.Device.Ready(x.T.Context(), TextJob(1)); err != nil {
				x.T.Fatal(err)
			}
			delayed += int(time.Since(began) / laser.WakeTime)
			x.Device.Printer.Abort()
			time.Sleep(time.Minute)
		}
		if delayed != 6 {
			x.T.Errorf("%d jobs of an hour were delayed", delayed)
		}
	})
}

// A printer that serves another host reads the probe late.
func TestBusyPrinterIsNotTakenForSilent(t *testing.T) {
	for busy, first := range map[time.Duration]queue.Class{12 * time.Second: queue.Counted, 10 * time.Minute: queue.Blind} {
		WithEmulator(t, emulator.Options{}, "", func(x *LabelRig) {
			dial := x.Device.Dialer
			x.Device.Dialer = func(context.Context) (stream.Conn, error) {
				x.Device.Dialer = dial
				here, there := net.Pipe()
				time.AfterFunc(busy, func() { _, _ = io.WriteString(there, "@PJL ECHO printq ABC\r\n\f"); there.Close() })
				return &FakeSocket{Conn: here}, nil
			}
			s, err := x.Device.Open(x.T.Context(), device.Opening{})
			if err != nil || s.Class != first {
				x.T.Errorf("busy for %v: %v, %v", busy, s.Class, err)
			}
			time.Sleep(busy)
			if _, err := x.Device.Ready(x.T.Context(), TextJob(1)); errors.Is(err, device.ErrRefused) != (first == queue.Blind) {
				x.T.Errorf("busy for %v, before a job: %v", busy, err)
			}
			if s, err = x.Device.Open(x.T.Context(), device.Opening{Learned: s.Learned}); err != nil || s.Class != queue.Counted {
				x.T.Errorf("busy for %v, opened again: %v, %v", busy, s.Class, err)
			}
		})
	}
}
