package console

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/paper"
)

// A hospital is a cluster with printers in all the states that the console shows, each with a place and a name.
type hospital struct {
	*harness.Cluster
	payslips *emulator.JetDirect // cannot say what came out
	password string              // Ana may do everything
	tokens   map[string]string   // by user name; submitAs only claims the names that have none
}

// aPage is how long payslips takes for a page: long enough to kill a server meanwhile.
const aPage = 400 * time.Millisecond

// openHospital starts the servers. There is no printer yet.
func openHospital(ctx context.Context, t *testing.T, args ...string) *hospital {
	t.Helper()
	return hospitalOn(ctx, t, harness.StartCluster(ctx, t, args...))
}

// hospitalOn is openHospital for a cluster that is already running.
func hospitalOn(ctx context.Context, t *testing.T, c *harness.Cluster) *hospital {
	t.Helper()
	h := &hospital{Cluster: c, payslips: emulator.NewJetDirect(press.Small(emulator.Options{}, aPage))}
	harness.Until(ctx, t, "the servers know each other's addresses, to which a page may go on", func() bool {
		v := h.Members[0].Status(ctx)
		return v != nil && !slices.ContainsFunc(v.Members, func(m api.Member) bool { return m.HTTP == "" })
	})
	made := new(api.AccessToken)
	h.must(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "Ana", Roles: []string{"submit", "operate", "admin", "audit"}}, made)
	h.password = made.Token
	return h
}

// furnish adds the printers. One has no labels, and one is switched off.
func (h *hospital) furnish(ctx context.Context) {
	h.T.Helper()
	wristbands, dock := emulator.NewJetDirect(emulator.Options{HostStatus: true}), emulator.NewJetDirect(emulator.Options{})
	h.add(ctx, "payslips", "Payslips and cheques", "Finance, ground floor", socketOf(h.T, h.payslips, "?pjl=off"))
	h.add(ctx, "wristbands-4", "Wristbands, Ward 4", "Nurses’ station, 2nd floor", socketOf(h.T, wristbands, "?status=zpl"))
	h.add(ctx, "dock-2", "Stores, dock 2", "Warehouse, gate B", socketOf(h.T, dock, "?pjl=off"))
	wristbands.PaperOut()
	dock.PowerOff()
	for _, p := range [][4]string{
		{"print-room", "Print room", "Basement", "?delay=3s"}, // its report outlasts the deadline of any test
		{"letters-3", "Letters, Ward 3", "Ward office, 1st floor", "?delay=4s"},
		{"prescriptions", "Prescription labels", "Pharmacy, hatch 1", "?delay=20s"},
		{"dock-1", "Stores, dock 1", "Warehouse, gate A", "?delay=3s"},
		{"wristbands-1", "Wristbands, Ward 1", "Ward 1", ""},
		{"wristbands-2", "Wristbands, Ward 2", "Ward 2", ""},
		{"office-1", "Office, Ward 1", "1st floor, beside the lift", ""},
		{"office-2", "Office, Ward 2", "2nd floor", ""},
		{"reception", "Reception", "Main entrance", ""},
		{"laboratory", "Laboratory labels", "Basement", ""},
		{"radiology", "Radiology", "Ground floor", ""},
		{"kitchen", "Kitchen", "Basement", ""},
		{"staff", "Staff room", "3rd floor", ""},
	} {
		h.add(ctx, p[0], p[1], p[2], "tray:"+filepath.ToSlash(filepath.Join(h.Dir, "tray-"+p[0]))+p[3])
	}
}

func socketOf(t *testing.T, p *emulator.JetDirect, options string) string {
	t.Helper()
	addr, err := p.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Close() })
	return "socket://" + addr + options
}

func (h *hospital) add(ctx context.Context, name, info, location, device string) {
	h.T.Helper()
	h.must(ctx, http.MethodPut, "/v1/printers/"+name, api.PrinterSettings{Device: press.Identified(device)}, nil)
	h.must(ctx, http.MethodPost, "/v1/printers/"+name+"/describe", api.Description{Info: &info, Location: &location}, nil)
}

func (h *hospital) must(ctx context.Context, method, path string, in, out any) {
	h.T.Helper()
	if err := h.Call(ctx, method, path, in, out); err != nil {
		h.T.Fatal(err)
	}
}

// submitAs submits a text for somebody, and returns its job.
func (h *hospital) submitAs(ctx context.Context, printer, name, user string, text []byte) uint64 {
	h.T.Helper()
	if token := h.tokens[user]; token != "" {
		return h.submitWith(ctx, token, printer, name, "", text)
	}
	_, answer, err := h.Do(ctx, &harness.Request{Method: http.MethodPost, Path: harness.JobsPath(printer), Query: url.Values{"name": {name}, "user": {user}}, Key: rand.Text(), Body: harness.InMemory(text)})
	if err != nil {
		h.T.Fatal(err)
	}
	job := new(api.Job)
	if err := json.Unmarshal(answer, job); err != nil {
		h.T.Fatal(err)
	}
	return job.ID
}

func (h *hospital) job(ctx context.Context, id uint64) *api.Job {
	h.T.Helper()
	job := new(api.Job)
	h.must(ctx, http.MethodGet, fmt.Sprintf("/v1/jobs/%d", id), nil, job)
	return job
}

// killLeaderAt returns a function that kills the leader while the payslips' printer is printing this page, counted from now, and
// the next one is on its way. It also waits until the printer has come to rest. Only the paper then tells whether that page
// came out.
func (h *hospital) killLeaderAt(ctx context.Context, page int) (kill func()) {
	killed := make(chan struct{})
	h.payslips.DuringPage(page, func() {
		select {
		case <-killed:
		case <-ctx.Done():
		}
	})
	return func() {
		h.T.Helper()
		harness.Until(ctx, h.T, fmt.Sprintf("the page after %d is on its way", page), func() bool {
			p := new(api.Printer)
			h.must(ctx, http.MethodGet, "/v1/printers/payslips", nil, p)
			return int(p.Status[0].Printed) >= page && p.Status[0].Announced > 0
		})
		h.Kill(h.Leader(ctx))
		close(killed)
		h.rests(ctx)
	}
}

// cutPowerMidPage switches the payslips printer off and on until the job is in doubt. It may take several tries, because
// a power cut between two pages leaves no doubt.
func (h *hospital) cutPowerMidPage(ctx context.Context, job uint64) {
	h.T.Helper()
	harness.Until(ctx, h.T, "a page is in doubt", func() bool {
		if h.payslips.Buffered() > 0 {
			h.payslips.PowerOff()
			if err := h.payslips.PowerOn(); err != nil {
				h.T.Fatal(err)
			}
		}
		return h.job(ctx, job).InDoubt != nil
	})
}

// loseFirstPage cuts the power of the payslips printer, which is out of paper, when it has taken the job's first page.
func (h *hospital) loseFirstPage(ctx context.Context, job uint64) {
	h.T.Helper()
	harness.Until(ctx, h.T, "the second page is arriving", func() bool { return h.job(ctx, job).Printed == 1 && h.payslips.Buffered() > 0 })
	h.cutPowerMidPage(ctx, job)
}

// rests waits until nothing more comes out of the printer of payslips.
func (h *hospital) rests(ctx context.Context) {
	h.T.Helper()
	harness.Until(ctx, h.T, "the printer has come to rest", func() bool { return !h.payslips.Connected() && h.payslips.Status().Display == "00 READY" })
}

// cheques is a document whose pages are larger than the printer's buffers, and show on the paper whether they are whole.
func cheques(pages int) paper.Document {
	return paper.Document{Name: "cheques", Pages: pages, Size: 60 << 10}
}

// letter returns a text of some pages.
func letter(pages int) []byte { return bytes.Repeat([]byte("Dear patient,\n\f"), pages) }

// work fills the printers: some print, some wait, one page is in doubt.
func (h *hospital) work(ctx context.Context) {
	h.T.Helper()
	killLeader := h.killLeaderAt(ctx, 6)
	payslips := h.submitAs(ctx, "payslips", "December payslips", "Finance", cheques(24).Text())
	killLeader()
	harness.Until(ctx, h.T, "a page is in doubt", func() bool { return h.job(ctx, payslips).InDoubt != nil })
	for _, m := range h.Members {
		if !m.Process.Running() {
			h.Start(m)
			h.Ready(ctx, m)
		}
	}
	for _, j := range []struct {
		printer, name, user string
		pages               int
	}{
		{"office-2", "Rota, January", "Ana", 4},
		{"print-room", "Annual report 2026", "Jonas Weber", 200},
		{"letters-3", "Discharge letters, Thursday", "Ruth Hollis", 24},
		{"laboratory", "Samples 2210 to 2260", "Laboratory", 51},
		{"dock-1", "Saline 0.9 %, pallets", "Stores", 40},
		{"dock-2", "Gloves, pallets", "Stores", 12},
		{"prescriptions", "Hollis, Ruth", "Pharmacy", 4},
		{"wristbands-4", "Wristband, Okoro", "Ward 4 desk", 1},
		{"print-room", "Theatre lists, Friday", "Ingrid Vale", 18},
		{"print-room", "Handover, night", "Ana", 6},
		{"print-room", "Staff list, January", "Maren Okafor", 9},
	} {
		id := h.submitAs(ctx, j.printer, j.name, j.user, letter(j.pages))
		if j.name == "Staff list, January" {
			h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/hold", id), api.Cause{}, nil)
		}
	}
	h.must(ctx, http.MethodPost, "/v1/printers/kitchen/pause", api.Cause{Why: "new toner"}, nil)
	h.submitAs(ctx, "kitchen", "Menu, week 52", "Kitchen", letter(12))
}
