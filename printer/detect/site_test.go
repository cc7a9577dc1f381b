package detect

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/nodetest"
	"printq/integration/emulator"
	"printq/printer"
	"printq/printer/reach"
	"printq/queue"
	"printq/queue/queuepb"
)

// A leader is a Service whose own policy forbids loopback. Its site shop has an agent, away has none, and new has not joined.
type leader struct {
	*Service
	state    *nodetest.Node
	subjects map[string]func(context.Context, []byte) ([]byte, error)
	devices  map[string]string // by printer
	agent    http.Handler
	told     string // the last question to the agent
}

func newLeader(t *testing.T, agent http.Handler) *leader {
	l := &leader{state: nodetest.New(), agent: agent, subjects: map[string]func(context.Context, []byte) ([]byte, error){}}
	must := func(c *queuepb.Command) {
		if _, err := l.state.Propose(t.Context(), c, nil); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"shop", "away", "new"} {
		secret := fmt.Appendf(nil, "%32s", name)
		must(&queuepb.Command{Body: &queuepb.Command_InviteSite{InviteSite: &queuepb.InviteSite{Name: name, Sha256: secret, Expires: time.Now().Add(time.Hour).UnixNano()}}})
		if name != "new" {
			must(&queuepb.Command{Body: &queuepb.Command_JoinSite{JoinSite: &queuepb.JoinSite{Sha256: secret, Key: secret}}})
		}
	}
	policy, _ := reach.New(reach.Options{})
	l.Service = NewService(l, policy, l, printer.Opener{Policy: policy})
	return l
}

func (l *leader) Access() *queue.Access { return l.state.Access() }

func (l *leader) Answer(subject string, f func(context.Context, []byte) ([]byte, error)) {
	l.subjects[subject] = f
}

func (l *leader) AskLeader(ctx context.Context, subject string, question []byte) ([]byte, error) {
	return l.subjects[subject](ctx, question)
}

func (l *leader) Sites() (*queue.Sites, <-chan struct{}) { return l.state.Access().Sites(), nil }

func (l *leader) DevicesAt(site string) (map[string]string, error) {
	devices := map[string]string{}
	for name, uri := range l.devices {
		if queue.SiteOf(uri) == site {
			devices[uri] = name
		}
	}
	return devices, nil
}

func (l *leader) RoundTrip(site string, r *http.Request) (*http.Response, error) {
	if site != "shop" {
		return nil, errors.New("no tunnel")
	}
	question, _ := io.ReadAll(r.Body)
	l.told, r.Body = string(question), io.NopCloser(strings.NewReader(string(question)))
	w := httptest.NewRecorder()
	l.agent.ServeHTTP(w, r)
	return w.Result(), nil
}

func (r *rig) leader() *leader {
	r.AtSite = true
	return newLeader(r.t, r.AgentHandler())
}

func TestPromisesAtASite(t *testing.T) {
	for wanted, o := range map[string]emulator.Options{
		"socket://RAW?speaks=pclxl,pcl,ps&media=A4&pjl=on&site=shop exact":                                         withID(emulator.BrotherHLL5100DN, "MFG:Brother;CMD:PJL,PCL,PCLXL;MDL:HL;"),
		"socket://RAW?status=zpl&dpi=203&length=155.8mm&count=on&rewrite=on&site=shop exact":                       emulator.ZebraZT410,
		"socket://RAW?status=escpos&dpi=180&site=shop exact, socket://RAW?speaks=escpos&dpi=180&site=shop relayed": emulator.EpsonTMT88V,
	} {
		r := newRig(t)
		r.startRaw(o)
		d, err := r.leader().DetectAtSite(t.Context(), "shop", "127.0.0.1")
		if err != nil {
			t.Fatal(err)
		}
		want(t, "candidates", strings.ReplaceAll(candidatesOf(d), at(r.Ports.Raw), "RAW"), wanted)
		want(t, "proposal", d.Device+d.Promise, d.Candidates[0].Device+d.Candidates[0].Promise)
		want(t, "class", d.Candidates[0].Class, queue.Fenced.String())
	}
}

func TestIPPAtASite(t *testing.T) {
	r := newRig(t)
	r.startHTTP(r.newIPP(emulator.IPPOptions{}))
	d, err := r.leader().DetectAtSite(t.Context(), "shop", "127.0.0.1")
	want(t, "result", fmt.Sprint(candidatesOf(d), err), "ipp://"+at(r.Ports.IPP)+"/ipp/print?site=shop whole-job<nil>")
}

func TestOnlyTheSitesOwnDevicesAreInUse(t *testing.T) {
	version := fmt.Sprintf(`,"version":%d}`, queue.Version)
	r := newRig(t)
	port, number := r.startTrap()
	r.Ports.Raw = number
	l := r.leader()
	l.devices = map[string]string{"local": "socket://" + at(number), "theirs": "socket://" + at(number) + "?site=away", "usb": "file:/dev/usb/lp0?site=shop"}
	d, err := l.DetectAtSite(t.Context(), "shop", "127.0.0.1")
	want(t, "free", fmt.Sprint(d.InUse, d.Ask, err, port.connections(), l.told), fmt.Sprint(false, "language", nil, 1, `{"address":"127.0.0.1"`+version))

	l.devices["till"] = "socket://" + at(number) + "?speaks=zpl&site=shop"
	d, err = l.DetectAtSite(t.Context(), "shop", "127.0.0.1")
	want(t, "in use", fmt.Sprint(d.InUse, d.UsedBy, err, port.connections()), fmt.Sprint(true, "till", nil, 0))
	want(t, "question", l.told, `{"address":"127.0.0.1","devices":["socket://`+at(number)+`"]`+version)

	own, _ := l.DevicesAt("")
	want(t, "the cluster's own", fmt.Sprint(own), "map[socket://"+at(number)+":local]")
}

func TestSiteGivesNoAnswer(t *testing.T) {
	r := newRig(t)
	r.Ports.Raw = 1
	r.Policy, _ = reach.New(reach.Options{Agent: true})
	l := r.leader()
	for _, c := range []struct {
		site, says string
		is         error
	}{
		{"shop", "printq site run --device-net", queue.ErrInvalid},
		{"shoq", "there is no site", queue.ErrInvalid},
		{"new", "has not joined", queue.ErrState},
		{"away", "is not connected", queue.ErrState},
	} {
		if _, err := l.DetectAtSite(t.Context(), c.site, "127.0.0.1"); !errors.Is(err, c.is) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: got %v, want %q", c.site, err, c.says)
		}
	}
}

// told returns what the leader makes of an answer about 127.0.0.1, where nothing is dialed.
func told(t *testing.T, d Result) (Result, error) {
	agent := func(w http.ResponseWriter, _ *http.Request) { json.NewEncoder(w).Encode(answer{Detection: d}) }
	return newLeader(t, http.HandlerFunc(agent)).DetectAtSite(t.Context(), "shop", "127.0.0.1")
}

func TestBadProposalsOfAnAgent(t *testing.T) {
	relayed := func(uri string) Candidate {
		return Candidate{Device: uri, Class: queue.Fenced.String(), Promise: "relayed"}
	}
	if _, err := told(t, Result{Candidates: []Candidate{relayed("socket://127.0.0.1")}}); err != nil {
		t.Fatal(err)
	}
	for _, c := range []Candidate{
		relayed("socket://127.0.0.2"), relayed("socket://127.0.0.1?site=away"), relayed("socket://127.0.0.1?member=1"), relayed("socket://127.0.0.1?pjl=off#"),
		relayed("socket://127.0.0.1?nonsense=1"), relayed("socket://127.0.0.1?pjl=off\u202e"), relayed("file:/dev/usb/lp0"), relayed("head://127.0.0.1"),
		relayed("ipp://127.0.0.1/ipp/print"), relayed(""),
		{Device: "ipps://boss@127.0.0.1/", Class: queue.WholeJob.String(), Promise: "whole-job"},
		{Device: "lpd://127.0.0.1/lp", Class: queue.Blind.String(), Promise: "exact"},
	} {
		if d, err := told(t, Result{Candidates: []Candidate{c}}); err == nil || !strings.Contains(err.Error(), "no valid device") {
			t.Errorf("%+v: got %+v, %v", c, d, err)
		}
	}
}

func TestTextsOfAnAgent(t *testing.T) {
	long := "\x1b[2J\n" + strings.Repeat("x", 2*maxSentences)
	d, err := told(t, Result{
		Address: "other", Summary: long, Model: long, Media: long, Ask: long, UsedBy: "payroll", Device: "tray:/tmp", Promise: "exact",
		Languages: []string{long}, Tried: slices.Repeat([]Probe{{What: "a\nb", Result: long}}, 2*maxItems),
	})
	encoded, _ := json.Marshal(d)
	if err != nil || len(d.Tried) != maxItems || strings.Contains(string(encoded), `\`) || strings.Contains(string(encoded), strings.Repeat("x", maxSentences)) {
		t.Errorf("got %.300s, %v", encoded, err)
	}
	want(t, "what was not its to say", d.Address+d.Ask+d.UsedBy+d.Device+d.Promise, "127.0.0.1")
	if _, err := told(t, Result{Summary: strings.Repeat("x", maxMessage)}); err == nil || !strings.Contains(err.Error(), "too long") {
		t.Errorf("got %v", err)
	}
}

func TestQuirksThatAnOlderAgentLacks(t *testing.T) {
	const base = "socket://127.0.0.1?speaks=escpos"
	for _, c := range []struct{ model, said, want, note string }{
		{"EPSON TM-U220", "", "&images=columns&dpi=80&media=63.5mm", "columns"},
		{"EPSON TM-T81", "&dpi=203", "&dpi=180", "80 mm"},
		{"Acme Till", "", "&dpi=180", "write dpi=203"},
		{"EPSON TM-T20", "&dpi=203", "&dpi=203", "its own"},
	} {
		said := Candidate{Device: base + c.said, Class: queue.Fenced.String(), Promise: "relayed", Note: "its own"}
		d, err := told(t, Result{Model: c.model, Device: said.Device, Candidates: []Candidate{said}})
		if err != nil || !strings.HasPrefix(d.Device, base+c.want+"&site=") || !strings.Contains(d.Candidates[0].Note, c.note) {
			t.Errorf("%+v: got %+v, %v", c, d, err)
		}
	}
}
