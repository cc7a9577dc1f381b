package winport

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A fakeDriver returns at once from a read without data, and reports no bytes for a write that ended halfway.
type fakeDriver struct {
	line                       net.Conn
	answers                    chan string
	reads, queued              atomic.Int32
	hangs                      time.Duration // in Close
	discarded, stopped, closed bool
}

func (d *fakeDriver) Read(p []byte) (int, error) {
	d.reads.Add(1)
	select {
	case answer, plugged := <-d.answers:
		if !plugged {
			return 0, io.ErrClosedPipe
		}
		return copy(p, answer), nil
	default:
		return 0, nil
	}
}

func (d *fakeDriver) Write(p []byte) (int, error) {
	if _, err := d.line.Write(p); err != nil {
		return 0, err
	}
	return len(p), nil
}

func (d *fakeDriver) Queued() (int, bool, error) { return int(d.queued.Load()), d.stopped, nil }

func (d *fakeDriver) Cancel(discard bool) {
	d.discarded = discard
	d.line.SetWriteDeadline(time.Now())
}

func (d *fakeDriver) Close() error {
	time.Sleep(d.hangs)
	d.closed = true
	return d.line.Close()
}

// withPort runs a test in virtual time. The printer has an answer left for the port's previous user.
func withPort(t *testing.T, test func(t *testing.T, c *Conn, d *fakeDriver, printer net.Conn)) {
	synctest.Test(t, func(t *testing.T) {
		line, printer := net.Pipe()
		d := &fakeDriver{line: line, answers: make(chan string, 1)}
		d.answers <- "stale"
		c := newConn(new(Shared), d, 9600, true)
		defer c.Close()
		test(t, c, d, printer)
	})
}

func writeBriefly(t *testing.T, c *Conn, p []byte) int {
	t.Helper()
	c.SetWriteDeadline(time.Now().Add(100 * time.Millisecond))
	n, err := c.Write(p)
	if err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatal(err)
	}
	return n
}

func TestDeadlinesRepeatNoByte(t *testing.T) {
	withPort(t, func(t *testing.T, c *Conn, _ *fakeDriver, printer net.Conn) {
		job := make([]byte, 3000)
		rand.NewChaCha8([32]byte{}).Read(job)
		var got bytes.Buffer
		for written := 0; got.Len() < len(job); {
			written += writeBriefly(t, c, job[written:])
			if n, err := c.Unacknowledged(); err != nil || written-n > got.Len() {
				t.Fatalf("%d bytes are acknowledged, but %d have arrived: %v", written-n, got.Len(), err)
			}
			io.CopyN(&got, printer, int64(min(100, written-got.Len())))
		}
		time.Sleep(adapterTime)
		if n, _ := c.Unacknowledged(); n != 0 || !bytes.Equal(got.Bytes(), job) {
			t.Errorf("the job has changed, or %d bytes are left", n)
		}
	})
}

func TestReadWaitsWithoutSpinning(t *testing.T) {
	withPort(t, func(t *testing.T, c *Conn, d *fakeDriver, _ net.Conn) {
		writeBriefly(t, c, []byte("a write that waits"))
		time.AfterFunc(time.Second, func() {
			d.answers <- "fresh"
			close(d.answers)
		})
		if got, err := io.ReadAll(c); string(got) != "fresh" || !errors.Is(err, io.ErrClosedPipe) || d.reads.Load() > 200 {
			t.Errorf("%q, %v after %d reads", got, err, d.reads.Load())
		}
	})
}

func TestFailedWriteMayHaveArrived(t *testing.T) {
	withPort(t, func(t *testing.T, c *Conn, _ *fakeDriver, printer net.Conn) {
		go func() {
			printer.Read(make([]byte, 4))
			printer.Close()
		}()
		if n, err := c.Write([]byte("label")); n != 5 || err == nil {
			t.Errorf("Write: %d, %v", n, err)
		}
		if _, err := c.Unacknowledged(); err == nil {
			t.Error("Unacknowledged has no error")
		}
	})
}

func TestCloseWaitsForTheAdapterUnlessDiscarding(t *testing.T) {
	for _, discards := range []bool{false, true} {
		withPort(t, func(t *testing.T, c *Conn, d *fakeDriver, printer net.Conn) {
			go io.Copy(io.Discard, printer)
			begun := time.Now()
			writeBriefly(t, c, make([]byte, 480)) // half a second on the line
			if discards {
				c.Discard()
			}
			c.Close()
			if took := time.Since(begun); d.discarded != discards || (took < time.Second/2) != discards {
				t.Errorf("discarded %v after %v, want %v", d.discarded, took, discards)
			}
		})
	}
}

func TestBytesOnTheirWayAreUnacknowledged(t *testing.T) {
	withPort(t, func(t *testing.T, c *Conn, d *fakeDriver, printer net.Conn) {
		go io.Copy(io.Discard, printer)
		writeBriefly(t, c, make([]byte, 100))
		for _, step := range []struct {
			stopped      bool
			queued, want int32
		}{{true, 0, 100}, {false, 7, 7}, {false, 0, 0}, {true, 0, 0}} {
			d.stopped = step.stopped
			d.queued.Store(step.queued)
			time.Sleep(2 * adapterTime)
			if n, err := c.Unacknowledged(); n != int(step.want) || err != nil {
				t.Errorf("%+v: %d, %v", step, n, err)
			}
		}
	})
}

func TestStoppedLineKeepsTheJobOfASilentPrinter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		line, printer := net.Pipe()
		go io.Copy(io.Discard, printer)
		d := &fakeDriver{line: line}
		c := newConn(new(Shared), d, 9600, false)
		defer c.Close()
		expect := func(stopped bool, want int) {
			t.Helper()
			d.stopped = stopped
			time.Sleep(2 * adapterTime)
			if n, err := c.Unacknowledged(); n != want || err != nil {
				t.Errorf("got %d, %v; want %d", n, err, want)
			}
		}
		expect(true, 0)
		writeBriefly(t, c, make([]byte, 100))
		expect(false, 0)
		expect(true, 1)
		expect(false, 0)
	})
}

func TestReservedPortIsClosedOnlyAfterAFailure(t *testing.T) {
	for _, unplugged := range []bool{false, true} {
		withPort(t, func(t *testing.T, c *Conn, d *fakeDriver, _ net.Conn) {
			c.port.Reserve(true)
			if writeBriefly(t, c, []byte("a write that waits")); unplugged {
				close(d.answers)
			}
			time.Sleep(time.Second)
			if c.Close(); d.closed != unplugged {
				t.Errorf("unplugged: %v, closed: %v", unplugged, d.closed)
			}
		})
	}
}

func TestCloseOutlastsAHangingDriver(t *testing.T) {
	withPort(t, func(t *testing.T, c *Conn, d *fakeDriver, _ net.Conn) {
		d.hangs = time.Minute
		if err := c.Close(); err == nil {
			t.Error("Close has waited for the driver")
		}
		if _, err := c.Read(make([]byte, 1)); !errors.Is(err, os.ErrClosed) {
			t.Errorf("Read: %v", err)
		}
		time.Sleep(d.hangs)
	})
}
