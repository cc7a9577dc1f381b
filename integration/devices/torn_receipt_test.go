package devices

import (
	"bytes"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/printer/codec/escpos"
)

// A roll keeps what a receipt printer has received.
type roll struct {
	mu   sync.Mutex
	data []byte
}

func (r *roll) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.data = append(r.data, p...)
	return len(p), nil
}

// cuts returns the number of cuts since the last call.
func (r *roll) cuts() (n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	n, r.data = bytes.Count(r.data, []byte(escpos.Cut)), nil
	return n
}

// The power fails in a ticket, and another leader prints the next ones.
func TestTornTicketIsCutOff(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 2*time.Minute)
	head := press.NewHead(t, t.TempDir())
	c := harness.StartCluster(ctx, t, "--device-secrets", head.File)
	send := func(printer, data string) *api.Job {
		d := harness.TextOf(printer, "ticket", 1, 1)
		d.Data = harness.InMemory([]byte(escpos.Reset + data))
		if _, err := d.Send(ctx, c.Client); err != nil {
			t.Fatal(err)
		}
		j, err := c.WaitJob(ctx, d.Job, func(j *api.Job) bool { return harness.Ended(j) || j.InDoubt != nil })
		if err != nil {
			t.Fatal(err)
		}
		return j
	}
	rolls := map[string]*roll{"direct": {}, "agent": {}}
	for name, r := range rolls {
		model := emulator.EpsonTMT88V
		model.Received = r
		p := emulator.NewJetDirect(model)
		uri := "socket://" + start(t, p) + "?status=escpos"
		if name == "agent" {
			uri = head.Press(c, &press.Press{URI: uri}).URI
		}
		setDevice(ctx, c, name, uri)
		p.DuringPage(1, func() {
			p.PowerOff()
			if err := p.PowerOn(); err != nil {
				t.Error(err)
			}
		})
		if err := c.Call(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", send(name, "soup\n"+escpos.Cut).ID), nil, nil); err != nil {
			t.Fatal(err)
		}
		r.cuts()
	}
	c.Kill(c.Leader(ctx))
	for name, r := range rolls {
		for _, k := range []struct {
			data, output string
			cuts         int
		}{{"tea\n" + escpos.Cut, "confirmed", 2}, {"pie\n" + escpos.Cut + "\x1bp\x00", "confirmed", 1}, {"\x10\x04\x01", "sent", 0}} {
			if j, cuts := send(name, k.data), r.cuts(); j.State != "completed" || j.Output != k.output || cuts != k.cuts {
				t.Errorf("%s, %q: %s and %s, with %d cuts", name, k.data, j.State, j.Output, cuts)
			}
		}
	}
}
