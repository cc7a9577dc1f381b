package sitehub

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/document"
)

// firstLabel opens a device, and returns it with the first of two labels.
func (c *cluster) firstLabel(hub int, uri, text string) (device.Fenced, device.Unit) {
	c.t.Helper()
	d, claim := c.open(hub, uri+"?speaks=zpl&site=shop").(device.Fenced), opening(uint64(hub+1))
	state, err := d.Open(c.t.Context(), claim)
	if err != nil {
		c.t.Fatal(err)
	}
	return d, device.Unit{
		Token: claim.Token, Epoch: state.Epoch, Attempt: 1, Job: 1, Copy: 1, Page: 1, PerCopy: 2, First: true,
		Format: document.ZPL, Size: int64(len(text)), Body: strings.NewReader(text),
	}
}

func TestRefusedAgentReleasesItsPrinters(t *testing.T) {
	c := newCluster(t, 2)
	c.run(c.join("shop"))
	c.awaitTunnels("shop", true)
	var released atomic.Bool
	d, label := c.firstLabel(0, "socket://"+listen(t, func(c *net.TCPConn) {
		if got, _ := io.ReadAll(c); strings.Contains(string(got), "^FDa") {
			released.Store(true)
		}
	}), "^XA^FDa^FS^XZ")
	if err := d.Print(t.Context(), label); err != nil || released.Load() {
		t.Fatal(err, released.Load())
	}
	began := time.Now()
	c.join("shop")
	if await(t, "the printer to be free", released.Load); time.Since(began) > 55*time.Second {
		t.Error("the printer was only released as unused")
	}
}

func TestDamagedStoreStopsOnlyItsPrinter(t *testing.T) {
	c := newCluster(t, 1)
	o, dev := c.join("shop"), t.TempDir()
	o.Reach.Paths = []string{dev}
	_, stop := c.run(o)
	c.awaitTunnels("shop", true)
	damaged, _ := c.firstLabel(0, "file:"+dev+"/a", "")
	stop()
	c.awaitTunnels("shop", false)
	stores, _ := filepath.Glob(o.Dir + "/heads/*/head.db")
	content, _ := os.ReadFile(stores[0])
	c.run(o)
	c.awaitTunnels("shop", true)
	for _, from := range []int{8 << 10, 0} {
		clear(content[from:])
		os.WriteFile(stores[0], content, 0o600)
		if _, err := damaged.Open(t.Context(), opening(2)); err == nil || !strings.Contains(err.Error(), stores[0]) || !strings.Contains(err.Error(), "move the file away") {
			t.Errorf("zeros from byte %d: %v", from, err)
		}
	}
	d, label := c.firstLabel(0, "file:"+dev+"/b", "^XA^XZ")
	if err := d.Print(t.Context(), label); err != nil {
		t.Errorf("the other printer: %v", err)
	}
	os.Remove(stores[0])
	if _, err := damaged.Open(t.Context(), opening(2)); err != nil {
		t.Errorf("after the remedy: %v", err)
	}
}
