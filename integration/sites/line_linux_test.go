package sites

import (
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"printq/integration/internal/harness"
)

// A line joins two hosts. It passes IP packets between two TUN devices, in their order.
type line struct {
	// delay is the time.Duration that a packet takes in each direction.
	delay atomic.Int64
	// bits is how many it carries in a second in each direction; 0: any number. Its queue is long, like that of a cheap router.
	bits atomic.Int64
	// carried counts the bytes of both directions.
	carried atomic.Int64
}

// newLine gives each of two hosts an interface with a name, which is still down.
func newLine(name string, a, b *host) *line {
	l := new(line)
	one, other := a.tun(name), b.tun(name)
	var passing sync.WaitGroup
	passing.Go(func() { l.pass(one, other) })
	passing.Go(func() { l.pass(other, one) })
	a.t.Cleanup(func() { one.Close(); other.Close(); passing.Wait() })
	return l
}

// setRoundTrip sets the time that the line adds to a round trip.
func (l *line) setRoundTrip(d time.Duration) { l.delay.Store(int64(d / 2)) }

// pass copies packets until from is closed.
func (l *line) pass(from, to *os.File) {
	type packet struct {
		data []byte
		due  time.Time
	}
	underWay := make(chan packet, 4096)
	var delivering sync.WaitGroup
	defer delivering.Wait()
	defer close(underWay)
	delivering.Go(func() {
		for p := range underWay {
			time.Sleep(time.Until(p.due))
			_, _ = to.Write(p.data) // an interface that is down loses it
		}
	})
	var sent time.Time // when the last packet has left the queue
	for b := make([]byte, 2048); ; {
		n, err := from.Read(b)
		if err != nil {
			return
		}
		l.carried.Add(int64(n))
		if now := time.Now(); sent.Before(now) {
			sent = now
		}
		if bits := l.bits.Load(); bits > 0 {
			sent = sent.Add(time.Duration(n) * 8 * time.Second / time.Duration(bits))
		}
		underWay <- packet{slices.Clone(b[:n]), sent.Add(time.Duration(l.delay.Load()))}
	}
}

// tun makes a TUN device, which lasts until the file is closed.
func (h *host) tun(name string) *os.File {
	h.t.Helper()
	var fd int
	if err := h.Do(func() (err error) {
		fd, err = unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
		return err
	}); err != nil {
		harness.Missing(h.t, "PRINTQ_NETWORK", "open /dev/net/tun: "+err.Error())
	}
	request, err := unix.NewIfreq(name)
	h.must(err)
	request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
	h.must(unix.IoctlIfreq(fd, unix.TUNSETIFF, request))
	return os.NewFile(uintptr(fd), name)
}
