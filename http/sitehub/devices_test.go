package sitehub

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"printq/printer"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/reach"
	"printq/printer/site/tunnel"
	"printq/queue"
)

func (c *cluster) open(hub int, uri string) device.Device {
	c.t.Helper()
	policy, _ := reach.New(reach.Options{}) // the members themselves may use neither files nor loopback
	d, err := printer.Opener{Policy: policy, Sites: c.hubs[hub]}.Open(uri)
	if err != nil {
		c.t.Fatal(err)
	}
	return d
}

func opening(term uint64) device.Opening {
	return device.Opening{Token: queue.Token{Term: term, Index: term}, Cluster: "c"}
}

func TestPagesAcrossBrokenLinesAndLeaders(t *testing.T) {
	const pages = 40
	c := newCluster(t, 2)
	o, paper := c.join("shop"), filepath.Join(t.TempDir(), "paper")
	o.Reach.Paths = []string{paper}
	c.run(o)
	c.awaitTunnels("shop", true)
	var want strings.Builder
	var old device.Fenced
	for leader := range 2 {
		d := c.open(leader, "file:"+paper+"?speaks=zpl&site=shop").(device.Fenced)
		claim := opening(uint64(leader + 1))
		state, err := d.Open(t.Context(), claim)
		if err != nil || state.Class != queue.Fenced || state.Mark.Page != leader*pages/2 || state.Drawing.Format == "" {
			t.Fatalf("%+v, %v", state, err)
		}
		for page := state.Mark.Page + 1; page <= (leader+1)*pages/2; page++ {
			text := fmt.Sprintf("^XA^FDpage %d^FS^XZ", page)
			want.WriteString(text)
			unit := device.Unit{Token: claim.Token, Epoch: state.Epoch, Attempt: 1, Job: 1, Copy: 1, Page: page, PerCopy: pages, First: page == 1, Last: page == pages, Format: document.ZPL, Size: int64(len(text))}
			if page%10 == 0 {
				time.AfterFunc(time.Duration(page)*20*time.Microsecond, func() { c.hubs[leader].cut("shop") })
			}
			await(t, text, func() bool {
				unit.Body = strings.NewReader(text)
				if err = d.Print(t.Context(), unit); err != nil && !errors.Is(err, device.ErrUnreachable) {
					t.Fatal(err)
				}
				return err == nil
			})
		}
		if old == nil {
			old = d
		}
	}
	await(t, "the old leader to be refused", func() bool { _, err := old.Open(t.Context(), opening(1)); return errors.Is(err, device.ErrStale) })
	if got, _ := os.ReadFile(paper); string(got) != want.String() {
		t.Errorf("the paper has %s", got)
	}
	await(t, "the documents to be erased", func() bool { left, _ := filepath.Glob(o.Dir + "/heads/*/unit-*"); return len(left) == 0 })
}

func TestAgentDecidesWhatItReaches(t *testing.T) {
	c := newCluster(t, 1)
	o, file := c.join("shop"), filepath.Join(t.TempDir(), "file")
	o.Reach.Nets = nil
	c.run(o)
	c.awaitTunnels("shop", true)
	address := listen(t, func(*net.TCPConn) { t.Error("the agent has connected") })
	for _, uri := range []string{"socket://" + address, "ipp://" + address + "/ipp/print", "lpd://" + address + "/lp", "file:" + file, "file:" + o.Dir + "/site.json"} {
		_, err := c.open(0, uri+"?site=shop").Open(t.Context(), opening(1))
		if err == nil || !strings.Contains(err.Error(), "out of reach of the site's agent") || strings.Contains(err.Error(), "printq serve") {
			t.Errorf("%s: %v", uri, err)
		}
	}
	if _, err := os.Stat(file); err == nil {
		t.Error("the agent has made the file")
	}
}

func TestPollsAndNewOptions(t *testing.T) {
	c := newCluster(t, 1)
	_, stop := c.run(c.join("shop"))
	c.awaitTunnels("shop", true)
	address := listen(t, func(c *net.TCPConn) { io.Copy(io.Discard, c) })
	var states []device.State
	var last device.Poller
	for i, uri := range []string{"socket://" + address + "?speaks=escpos", "SOCKET://" + address + "/?speaks=pcl&pjl=off"} {
		d := c.open(0, uri+"&site=shop")
		state, err := d.Open(t.Context(), opening(uint64(i+1)))
		if err != nil {
			t.Fatal(err)
		}
		states, last = append(states, state), d.(device.Poller)
	}
	if a, b := states[0], states[1]; a.Identity != b.Identity || a.Epoch != b.Epoch || a.Drawing.Format == b.Drawing.Format {
		t.Errorf("one printer with two sets of options:\n%+v\n%+v", a, b)
	}
	for _, d := range []device.Poller{last, c.open(0, "lpd://"+address+"/lp?site=shop").(device.Poller)} {
		if found, err := d.Poll(t.Context()); err != nil || found.Source != device.ByConnect {
			t.Errorf("%T: %v, %v", d, found, err)
		}
	}
	stop()
	c.awaitTunnels("shop", false)
	c.hubs[0].mu.Lock()
	c.hubs[0].started, c.hubs[0].lost, c.hubs[0].links = time.Now().Add(-grace), map[string]time.Time{}, map[string]*link{}
	c.hubs[0].mu.Unlock()
	if _, err := last.Poll(t.Context()); !errors.Is(err, device.ErrUsed) {
		t.Errorf("a poll without a tunnel blames the printer: %v", err)
	}
}

func TestForwarding(t *testing.T) {
	c := newCluster(t, 2)
	c.run(c.join("shop"))
	c.awaitTunnels("shop", true)
	forward := func(serve func(*net.TCPConn)) net.Conn {
		conn, err := tunnel.Forward(t.Context(), route{c.hubs[1], "shop"}, tunnel.Forwarding{Address: listen(t, serve)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		return conn
	}
	data := make([]byte, 3<<20)
	rand.NewChaCha8([32]byte{}).Read(data)

	release := make(chan struct{})
	defer close(release)
	stalled := forward(func(*net.TCPConn) { <-release })
	await(t, "a printer that does not read to block its writer", func() bool {
		stalled.SetWriteDeadline(time.Now().Add(200 * time.Millisecond))
		n, err := stalled.Write(data)
		return n == 0 && errors.Is(err, os.ErrDeadlineExceeded)
	})

	echo := forward(func(c *net.TCPConn) { b, _ := io.ReadAll(c); c.Write(b) })
	echo.Write(data)
	echo.(interface{ CloseWrite() error }).CloseWrite()
	if got, err := io.ReadAll(echo); err != nil || !bytes.Equal(got, data) {
		t.Errorf("beside the stalled printer: %d bytes, %v", len(got), err)
	}

	reset := forward(func(c *net.TCPConn) { c.Read(make([]byte, 1)); c.SetLinger(0) })
	reset.Write([]byte("x"))
	if _, err := io.ReadAll(reset); err == nil {
		t.Error("a reset by the printer looks like an orderly close")
	}

	for name, end := range map[string]func(net.Conn){"closed": func(c net.Conn) { c.Close() }, "cut": func(net.Conn) { c.hubs[1].cut("shop") }} {
		ended := make(chan error, 1)
		conn := forward(func(c *net.TCPConn) { _, err := io.ReadAll(c); ended <- err })
		conn.Write([]byte("half a job"))
		end(conn)
		if err := <-ended; !errors.Is(err, syscall.ECONNRESET) {
			t.Errorf("%s: the printer takes half a job for a whole one: %v", name, err)
		}
	}
}
