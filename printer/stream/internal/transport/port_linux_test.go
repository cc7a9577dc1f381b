package transport_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"printq/printer/device"
	"printq/printer/reach"
	"printq/printer/stream"
	. "printq/printer/stream/internal/streamtest"
	"printq/printer/stream/internal/transport"
)

func dialFile(t *testing.T, path, query string) (testFile, error) {
	t.Helper()
	options, err := url.ParseQuery(query)
	Must(t, err)
	d, err := NewPort(path, options, reach.Unlimited())
	if err != nil {
		return nil, err
	}
	conn, err := d.Dialer(t.Context())
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() { conn.Close() })
	return conn.(testFile), nil
}

func TestSerialPortPassesEveryByte(t *testing.T) {
	printer, host := Terminal(t)
	f, err := dialFile(t, host.Name(), "pjl=on&flow=none")
	Must(t, err)
	Must(t, f.SetDeadline(time.Now().Add(time.Minute)))
	for round, way := range [][2]io.ReadWriter{{f, printer}, {printer, f}, {f, printer}} { // the last would find an echo
		var sent, got [256]byte
		for i := range sent {
			sent[i] = byte(i + round)
		}
		_, err := way[0].Write(sent[:])
		Must(t, err)
		if _, err := io.ReadFull(way[1], got[:]); err != nil || got != sent {
			t.Fatalf("round %d: %q, %v", round, got, err)
		}
	}
}

func TestSerialOptions(t *testing.T) {
	_, host := Terminal(t)
	for _, c := range []struct {
		query        string
		cflag, iflag uint32
	}{
		{"baud=115200&flow=rtscts", unix.B115200 | unix.CRTSCTS, 0},
		{"", unix.B115200 | unix.CRTSCTS, 0},
		{"flow=xonxoff", unix.B115200, unix.IXON},
		{"baud=9600", unix.B9600, unix.IXON},
		{"flow=none", unix.B9600, 0},
	} {
		_, err := dialFile(t, host.Name(), c.query)
		Must(t, err)
		got, err := unix.IoctlGetTermios(int(host.Fd()), unix.TCGETS)
		if err != nil || got.Cflag&(unix.CBAUD|unix.CRTSCTS) != c.cflag || got.Iflag&(unix.IXON|unix.IXOFF) != c.iflag {
			t.Errorf("%q: %+v, %v", c.query, got, err)
		}
	}
	plain := filepath.Join(t.TempDir(), "plain")
	Must(t, os.WriteFile(plain, nil, 0o600))
	for query, want := range map[string]string{"baud=9601": "115200", "flow=dtr": "rtscts", "baud=9600": "not a serial port"} {
		if _, err := dialFile(t, plain, query); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", query, err)
		}
	}
}

// A stopped pseudoterminal looks like usblp during a transfer: no output queue, and no POLLOUT.
func TestDataIsPendingUntilPollOut(t *testing.T) {
	printer, host := Terminal(t)
	f, err := dialFile(t, host.Name(), "")
	Must(t, err)
	for _, action := range []int{unix.TCOOFF, unix.TCOON} {
		Must(t, unix.IoctlSetInt(int(host.Fd()), unix.TCXONC, action))
		if n, err := f.Unacknowledged(); err != nil || (n > 0) != (action == unix.TCOOFF) {
			t.Errorf("after action %d: %d, %v", action, n, err)
		}
	}
	printer.Close()
	if _, err := f.Unacknowledged(); !errors.Is(err, unix.ENODEV) {
		t.Errorf("unplugged: %v", err)
	}
}

func TestDataIsPendingUntilFIFOIsRead(t *testing.T) {
	for read, want := range map[int]error{3: unix.EPIPE, 4: nil} {
		path := filepath.Join(t.TempDir(), "fifo")
		Must(t, unix.Mkfifo(path, 0o600))
		reader, err := os.OpenFile(path, os.O_RDONLY|OpenFlags, 0)
		Must(t, err)
		f, err := dialFile(t, path, "")
		Must(t, err)
		_, err = f.Write([]byte("page"))
		Must(t, err)
		_, err = reader.Read(make([]byte, read))
		Must(t, err)
		if n, err := f.Unacknowledged(); n != 4-read || err != nil {
			t.Errorf("%d of 4 bytes were read: %d are pending, %v", read, n, err)
		}
		reader.Close()
		if _, err := f.Unacknowledged(); !errors.Is(err, want) {
			t.Errorf("closed after %d of 4 bytes: %v", read, err)
		}
	}
}

func TestNoFileTakesThePlaceOfADevice(t *testing.T) {
	root, err := filepath.EvalSymlinks(t.TempDir())
	Must(t, err)
	t.Chdir(root)
	Must(t, errors.Join(os.MkdirAll("dev/shm", 0o700), os.WriteFile("dev/left", nil, 0o600),
		os.Symlink("dev", "folder"), os.Symlink("dev/lp0", "link"), os.Symlink("lp0", "dev/labels")))
	for path, want := range map[string]string{
		"dev/lp0": "unplugged", "dev/usb/lp0": "unplugged", "folder/lp0": "unplugged", "link": "unplugged", "dev/labels": "unplugged",
		"dev/left": "is a plain file", "dev/shm/out": "", "devout": "",
	} {
		p := &transport.Port{Policy: reach.Unlimited(), Path: filepath.Join(root, path)}
		p.SetDevices(filepath.Join(root, "dev"))
		_, err := NewDevice(path, func(ctx context.Context) (stream.Conn, error) { return p.Open(ctx) }, stream.Options{PJL: stream.Off}).Open(t.Context(), device.Opening{})
		if errors.Is(err, device.ErrUnreachable) != (want != "") || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v", path, err)
		}
	}
	if _, err := os.Stat("dev/lp0"); err == nil {
		t.Error("dev/lp0 was created")
	}

	Must(t, unix.Mkfifo("fifo", 0o600))
	d := newFile(t, filepath.Join(root, "fifo"))
	_, _ = d.Open(t.Context(), device.Opening{}) // it has no reader
	Must(t, os.Remove("fifo"))
	if _, err := d.Ready(t.Context(), TextJob(1)); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a FIFO that is gone: %v", err)
	}
}

func TestReceiptOnASerialPort(t *testing.T) {
	printer, host := Terminal(t)
	p := new(FakeReceiptPrinter)
	p.Serve(printer)
	defer p.Running.Wait()
	defer printer.Close()
	d, err := NewPort(host.Name(), url.Values{"status": {"escpos"}, "flow": {"xonxoff"}, "probe": {"1m"}}, reach.Unlimited())
	Must(t, err)
	defer d.Printer.Abort()
	w, _ := Receipts(t, d, 2, ImageReceipt)
	WantOut(t, d, w)
	p.Set(func() {
		if p.Paper != "#|#|" {
			t.Errorf("the paper has %q", p.Paper)
		}
	})
}

func TestStatusNeedsAReadablePort(t *testing.T) {
	for _, language := range []string{"escpos", "tspl", "zpl"} {
		d, err := NewPort(filepath.Join(t.TempDir(), "plain"), url.Values{"status": {language}}, reach.Unlimited())
		Must(t, err)
		if _, err := d.Open(t.Context(), device.Opening{}); !strings.Contains(fmt.Sprint(err), "remove status="+language) {
			t.Errorf("%s: %v", language, err)
		}
	}
}

type testFile interface {
	stream.Conn
	Unacknowledged() (int, error)
	WriteOnly() bool
	SetReadDeadline(time.Time) error
	SetDeadline(time.Time) error
	SyscallConn() (syscall.RawConn, error)
	Discard()
}

func TestLastingNameOfAUSBPrinter(t *testing.T) {
	root, err := filepath.EvalSymlinks(t.TempDir())
	Must(t, err)
	t.Chdir(root)
	Must(t, errors.Join(os.MkdirAll("usb/by-id", 0o700), os.MkdirAll("usb/by-path/1", 0o700), os.MkdirAll("usb/by-path/2", 0o700),
		os.WriteFile("usb/lp0", nil, 0o600), os.WriteFile("usb/lp1", nil, 0o600),
		os.Symlink("../lp0", "usb/by-id/Till_7"), os.Symlink("../../lp0", "usb/by-path/1/Till_7")))
	open := func(allowed, path string) error {
		policy, err := reach.New(reach.Options{Paths: []string{filepath.Join(root, allowed)}})
		Must(t, err)
		p, err := transport.NewPort(filepath.Join(root, path), url.Values{}, policy)
		Must(t, err)
		c, err := p.Open(t.Context())
		if err == nil {
			c.Close()
		}
		return err
	}
	for _, link := range []string{"usb/by-id/Till_7", "usb/by-path/1/Till_7"} {
		Must(t, open("usb", link)) // as a site's agent allows it
		Must(t, open(link, link))  // as printq printer add advises
	}

	Must(t, os.Symlink("../../lp1", "usb/by-path/2/Till_7"))
	if err := open("usb", "usb/by-id/Till_7"); !strings.Contains(fmt.Sprint(err), "by-path/2/Till_7") {
		t.Errorf("with a second printer of the same serial number: %v", err)
	}
	Must(t, open("usb", "usb/by-path/1/Till_7"))
}
