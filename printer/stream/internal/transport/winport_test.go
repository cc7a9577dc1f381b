package transport_test

import (
	"context"
	"io"
	"net"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/integration/emulator"
	"printq/printer/codec/dialect"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/reach"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/transport"
	"printq/printer/stream/winport"
	"printq/queue"
)

// A waitingDriver is a USB driver whose reads wait for data.
type waitingDriver struct{ net.Conn }

func (waitingDriver) Queued() (int, bool, error) { return 0, false, nil }

func (d waitingDriver) Cancel(bool) { d.SetDeadline(time.Now()) }

func TestReceiptOnAWindowsPort(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := new(FakeReceiptPrinter)
		d := NewFromQuery("file:/usb/04B8-0202", func(ctx context.Context) (stream.Conn, error) {
			here, there := net.Pipe()
			p.Serve(there)
			p.Answers <- "\x32\x72" // an old "no paper" that the till has not read
			port := winport.Shared{Open: func() (winport.Driver, int, error) { return waitingDriver{here}, 0, nil }}
			return port.Connect(ctx, true)
		}, "status=escpos")
		defer d.Printer.Abort()
		w, _ := Receipts(t, d, 2, ImageReceipt)
		WantOut(t, d, w)
		if synctest.Wait(); p.Paper != "#|#|" {
			t.Errorf("the paper has %q", p.Paper)
		}
	})
}

func TestPageCounterOnAWindowsPortProvesNothingAfterARestart(t *testing.T) {
	for _, shared := range []*winport.Shared{nil, {}} {
		WithPrinter(t, &FakePrinter{Status: Ready}, stream.Options{}, TextJob(1), func(t *testing.T, d *Device) {
			d.Printer.Port = &transport.Port{Shared: shared}
			s, err := d.Open(t.Context(), device.Opening{InFlight: true, Since: time.Now(), Traits: queue.CountsPromptly})
			if err != nil || s.Counts != (shared == nil) {
				t.Errorf("on Windows: %v, counts: %v, %v", shared != nil, s.Counts, err)
			}
		})
	}
}

const priceLabel = "^XA^FO1,1^FD<price>^FS^XZ"

// A sharedZebra is on a USB port of Windows.
type sharedZebra struct {
	*LabelRig
	dial   stream.Dial
	opened int // times, by the device
}

func withSharedZebra(t *testing.T, query string, test func(*sharedZebra)) {
	WithLabelRig(t, query, func(x *LabelRig) {
		z := &sharedZebra{LabelRig: x, dial: x.Device.Dialer}
		x.Device.Printer.Port = &transport.Port{Read: true, Shared: &winport.Shared{Open: func() (winport.Driver, int, error) {
			z.opened++
			conn, err := z.dial(x.T.Context())
			return &emulator.USBPort{Printer: x.JetDirect, Conn: conn.(net.Conn)}, 0, err
		}}}
		x.Device.Dialer = func(ctx context.Context) (stream.Conn, error) { return x.Device.Printer.Port.Open(ctx) }
		defer x.Device.Release()
		test(z)
	})
}

func (z *sharedZebra) tillPrints(text string) {
	z.T.Helper()
	if synctest.Wait(); z.Connected() {
		z.T.Fatal("the port is busy")
	}
	conn, _ := z.dial(z.T.Context())
	io.WriteString(conn, text)
	conn.Close()
}

// printOfThree prints one label of a job on a new connection.
func (z *sharedZebra) printOfThree(n int) error {
	job := device.Job{Attempt: 1, Format: document.ZPL, Units: 3, Copies: 1}
	_, err := z.Device.Ready(z.T.Context(), job)
	if err == nil {
		WantOut(z.T, z.Device, Window(job, n-1, n, func(int) (device.Piece, error) { return Piece(priceLabel), nil }))
	}
	return err
}

func TestTillsLabelsDoNotStandInForALostOne(t *testing.T) {
	for _, c := range []struct{ query, till string }{
		{"status=zpl&count=on", ""}, {"status=zpl&count=on", priceLabel}, {"status=zpl", "^XA^FO1,1^FDtill^FS^PQ9^XZ"},
	} {
		withSharedZebra(t, c.query, func(z *sharedZebra) {
			before, _ := z.Device.Ready(z.T.Context(), device.Job{Attempt: 1, Format: document.ZPL})
			z.Device.Printer.Abort() // the agent dies before its label has arrived
			z.tillPrints(c.till)
			s, err := z.Device.Open(z.T.Context(), device.Opening{
				InFlight: true, Midway: true, Discard: make(chan struct{}), Traits: queue.LabelsAddUp | queue.CountsPrinted,
				Batch: &queue.Batch{Counter: before.Counter, Labels: 1, BootID: before.BootID},
			})
			if err != nil || s.Counts != (c.till == "") || s.Drain != (device.Drain{}) {
				z.T.Errorf("%+v: counts: %v, %+v, %v", c, s.Counts, s.Drain, err)
			}
			if synctest.Wait(); !z.Connected() {
				z.T.Error("the port was released before the job could continue")
			}
		})
	}
}

func TestJobKeepsItsWindowsPort(t *testing.T) {
	withSharedZebra(t, "status=zpl&count=on", func(z *sharedZebra) {
		z.printOfThree(1)
		if z.PaperOut(); z.printOfThree(2) == nil {
			z.T.Fatal("the printer is ready without paper")
		}
		z.PaperIn()
		z.Device.Open(z.T.Context(), device.Opening{Midway: true}) // a failover
		if err := z.printOfThree(2); err != nil || z.opened != 1 {
			z.T.Fatalf("the port was opened %d times: %v", z.opened, err)
		}
		z.Device.Release() // the cluster has been away for a minute
		z.tillPrints(priceLabel)
		if err := z.printOfThree(3); err != nil || len(z.Pages()) != 4 {
			z.T.Errorf("the job has ended after %d labels: %v", len(z.Pages()), err)
		}
		z.tillPrints("")
	})
}

func TestOnlyAWindowsPortRefusesBaudOnUSB(t *testing.T) {
	path, options := "/usb/0403-6001", url.Values{"baud": {"9600"}}
	if _, err := stream.RemoteFile(path, options); err != nil { // on Linux, it may be a link to a serial adapter
		t.Error(err)
	}
	port, err := transport.NewPort(path, options, reach.Unlimited())
	Must(t, err)
	if err := port.Share(); err != transport.ErrNotSerial {
		t.Errorf("got %v", err)
	}
}

// interruptBatch leaves most of 40 labels in the printer. It returns a label for the till, and a function that opens the device
// after a cancel.
func (z *sharedZebra) interruptBatch() (till string, open func() error) {
	format, batch, till := document.ZPL, "^XA^FD<a>^FS^PQ40^XZ", "^XA^FD<t>^FS^XZ"
	if z.Device.Printer.Dialect != dialect.ZPL {
		format, batch, till = document.TSPL, "\r\nCLS\r\nREM <a>\r\nPRINT 40\r\n", "\r\nCLS\r\nREM <t>\r\nPRINT 1\r\n"
	}
	job := device.Job{Attempt: 1, Format: format, Units: 1, Copies: 1}
	before, _ := z.Device.Ready(z.T.Context(), job)
	ctx, cancel := context.WithTimeout(z.T.Context(), time.Second)
	defer cancel()
	z.Device.Send(ctx, Window(job, 0, 1, func(int) (device.Piece, error) { return Piece(batch), nil }))
	close(z.CalledOff)
	return till, func() error {
		s, err := z.Device.Open(z.T.Context(), device.Opening{
			InFlight: true, Midway: true, Discard: z.CalledOff, Batch: &queue.Batch{Counter: before.Counter, Labels: 40, BootID: before.BootID},
		})
		if s.Counts {
			z.T.Error("the count is trusted")
		}
		return err
	}
}

func TestCancelKeepsTheTillsLabels(t *testing.T) {
	for _, query := range []string{"status=zpl", "status=zpl&count=on", "status=tspl"} {
		for _, story := range []string{"resumed", "refilled", "cleared"} {
			t.Run(query+"/"+story, func(t *testing.T) {
				withSharedZebra(t, query, func(z *sharedZebra) {
					till, open := z.interruptBatch()
					wantAlarm := func() {
						if err := open(); err == nil || !strings.Contains(err.Error(), "another program") || len(err.Error()) > queue.MaxText {
							z.T.Fatalf("got %v, and the paper has %s", err, z.Paper())
						}
					}
					z.Device.Release()
					if z.tillPrints(till); story == "refilled" {
						z.LoadRoll(1)
						time.Sleep(time.Second)
						wantAlarm()
						before := z.Paper()
						z.LoadRoll(100)
						if time.Sleep(time.Minute); z.Paper() != before {
							z.T.Errorf("loading paper has printed %s", z.Paper())
						}
						z.Online()
					}
					wantAlarm()
					want := z.Paper()
					if wantAlarm(); len(z.Pages()) > 8 {
						z.T.Errorf("%d labels have printed unattended", len(z.Pages()))
					}
					if story == "cleared" {
						z.Device.Release()
						z.tillPrints(z.Device.Printer.CancelCommand()) // as the Cancel key would
						time.Sleep(time.Second)
					} else {
						want = strings.Repeat("<a> ", 40) + "<t>"
					}
					z.Online()
					for range 3 { // Open does not wait for a long batch
						open()
					}
					if err, paper := open(), z.Paper(); err != nil || paper != want {
						z.T.Errorf("got %v, and the paper has %s", err, paper)
					}
				})
			})
		}
		withSharedZebra(t, query, func(z *sharedZebra) {
			_, open := z.interruptBatch()
			if err, paper := open(), z.Paper(); err != nil || len(z.Pages()) > 8 {
				z.T.Errorf("%s at a port that stayed open: got %v, and the paper has %s", query, err, paper)
			}
		})
	}
}
