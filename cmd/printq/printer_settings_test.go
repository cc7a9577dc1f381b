package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"printq/http/api"
	"printq/printer/printersetting"
	"printq/queue"
	"printq/queue/queuepb"
)

// settingSite starts a cluster with the printer p, and with what the examples in the table refer to.
func settingSite(t *testing.T, s *printersetting.Setting) *site {
	site := newSite(t, nil)
	site.node.SetPrinter("office", &queuepb.PrinterSettings{Devices: []string{"tray:/office"}})
	site.node.SetPrinter("p", &queuepb.PrinterSettings{Devices: []string{"tray:/p"}})
	if s.Name == "plain_networks" {
		site.must("printer edit p --network "+s.Example, "")
	}
	return site
}

func (s *site) must(line, stdin string) string {
	s.t.Helper()
	said := s.printq(line, stdin)
	if strings.Contains(said, "exit ") {
		s.t.Fatalf("%s: %s", line, said)
	}
	return said
}

func (s *site) send(method string, body api.PrinterPatch) {
	s.t.Helper()
	text, _ := json.Marshal(body)
	r, _ := http.NewRequestWithContext(s.t.Context(), method, s.url+"/v1/printers/p", strings.NewReader(string(text)))
	r.Header.Set("Content-Type", "application/json")
	w, err := http.DefaultClient.Do(r)
	if err != nil {
		s.t.Fatal(err)
	}
	defer w.Body.Close()
	if said, _ := io.ReadAll(w.Body); w.StatusCode != http.StatusOK {
		s.t.Fatalf("%s %s: %s", method, text, said)
	}
}

// stored returns the record of the printer p.
func (s *site) stored() *queue.Printer {
	s.t.Helper()
	p, err := s.node.Printer("p")
	if err != nil {
		s.t.Fatal(err)
	}
	return p.Printer
}

// samples returns values of a setting that are not its default.
func samples(s *printersetting.Setting) []string {
	switch {
	case s.Kind == printersetting.State:
		return nil
	case s.Kind == printersetting.Keyword:
		return s.Values[1:]
	case s.None != 0:
		return []string{s.Example, s.Max.String(), "none"}
	case s.Kind == printersetting.Duration:
		return []string{s.Example, s.Max.String()}
	}
	return []string{s.Example}
}

func TestEveryWayStoresTheSame(t *testing.T) {
	for _, s := range printersetting.Table {
		for _, text := range samples(s) {
			t.Run(s.Name+"="+text, func(t *testing.T) { everyWay(t, s, text) })
		}
	}
}

func everyWay(t *testing.T, s *printersetting.Setting, text string) {
	value, err := s.Read(text)
	if err != nil {
		t.Fatal(err)
	}
	flag, device := fmt.Sprintf(" --%s '%s'", s.Flag, text), " --device tray:/p"
	body := api.PrinterPatch{"devices": []string{"tray:/p"}}
	if s.Name == "devices" || s.Name == "alias_of" {
		device, body["devices"] = "", nil
	}
	body[s.Name] = value

	first := settingSite(t, s)
	before, shown := queue.TagOf(first.stored()), first.must("printer show p", "")
	first.send("PATCH", body)
	want := first.stored()
	if queue.TagOf(want) == before {
		t.Fatal("the value changes nothing")
	}
	etag := regexp.MustCompile(`(?m)^etag .*`)                                                                                           // changes with every setting
	if now := first.must("printer show p", ""); etag.ReplaceAllString(now, "") == etag.ReplaceAllString(shown, "") && s.Name != "pool" { // which needs two devices
		t.Errorf("printer show does not show it:\n%s", now)
	}

	ways := map[string]func(*site){
		"edit":   func(at *site) { at.must("printer edit p"+flag, "") },
		"export": func(at *site) { at.must("printers apply -", first.must("printers export", "")) },
		"PATCH, and then of another setting": func(at *site) {
			at.send("PATCH", body)
			at.send("PATCH", api.PrinterPatch{"info": want.Description.GetInfo()})
		},
	}
	if !s.Apart {
		ways["PUT"] = func(at *site) { at.send("PUT", body) }
		ways["set"] = func(at *site) { at.must("printer set p"+device+flag, "") }
	}
	for name, way := range ways {
		at := settingSite(t, s)
		way(at)
		if got := at.stored(); !proto.Equal(got.Settings, want.Settings) || queue.TagOf(got) != queue.TagOf(want) {
			t.Errorf("%s stores {%v}, but PATCH {%v}", name, got, want)
		}
	}
}

// Each command accepts the spellings of the other. Where both are valid and differ, each keeps its own meaning.
func TestSpellingsOfSetAndEdit(t *testing.T) {
	for _, c := range []struct{ flags, name, set, edit string }{
		{flags: "--in-doubt Hold", name: "in_doubt", set: "hold"},
		{flags: "--default 'n-up=2 landscape'", name: "defaults", set: "number-up=2 orientation-requested=4"},
		{flags: "--default 'media=A4 landscape'", name: "defaults", set: "media=iso_a4_210x297mm orientation-requested=4"},
		{flags: "--default 'tray=tray-2 sides=long'", name: "defaults", set: "media-source=tray-2 sides=two-sided-long-edge"},
		{flags: "--default 'tray=Tray 2 landscape'", name: "defaults", set: "media-source=tray-2 orientation-requested=4"},
		{flags: "--default 'media-type=Heavy Paper' --default 'n-up=2 landscape'", name: "defaults", set: `media-type="Heavy Paper" number-up=2 orientation-requested=4`},
		{flags: "--default 'sides=two sided long edge'", name: "defaults", set: "sides=two-sided-long-edge"},
		{flags: "--default n-up=2 --default landscape=", name: "defaults", set: "number-up=2 orientation-requested=4", edit: "number-up=2"},
		{flags: "--offer 'media=A4 A5'", name: "offers", set: "media=A4,A5"},
		{flags: "--offer 'media-source=Tray 1'", name: "offers", set: "media-source=Tray 1"},
		{flags: "--offer 'media-source=Tray 1,Tray 2'", name: "offers", set: "media-source=Tray 1,Tray 2"},
		{flags: `--offer 'media-type="Heavy Paper,Plain"'`, name: "offers", set: `media-type="Heavy Paper,Plain"`},
		{flags: "--offer 'media-type=labels cardstock'", name: "offers", set: `media-type="labels cardstock"`, edit: "media-type=labels,cardstock"},
		{flags: "--device 'socket://127.0.0.2 socket://127.0.0.3'", name: "devices", set: "socket://127.0.0.2 socket://127.0.0.3"},
		{flags: "--device tray:/a,tray:/b", name: "devices", set: "tray:/a,tray:/b", edit: "tray:/a tray:/b"},
	} {
		s := printersetting.Find(c.name)
		for command, want := range map[string]string{"set": c.set, "edit": cmp.Or(c.edit, c.set)} {
			at, line := settingSite(t, s), "printer "+command+" p "+c.flags
			if c.name != "devices" {
				line += " --device tray:/p"
			}
			at.must(line, "")
			var p api.Printer
			if err := json.Unmarshal([]byte(at.must("printer show p -o json", "")), &p); err != nil || s.Cell(&p) != want {
				t.Errorf("%s: got %q, want %q: %v", line, s.Cell(&p), want, err)
			}
		}
	}
}

// An empty value may be a variable that a script has forgotten to set. Only edit takes it, and only set takes a flag twice.
func TestFlagsThatOnlyOneCommandTakes(t *testing.T) {
	for flags, refuses := range map[string]string{
		"--device '' --hold-for-release 8h": "set", "--device tray:/p --default sides=": "set", "--device tray:/p --offer media=": "set",
		"--device tray:/p --offer ''": "set", "--device tray:/p --device ''": "set",
		"--device tray:/p --ttl 1h --ttl 2h": "edit", "--device tray:/p --default n-up=2 --default n-up=4": "edit",
	} {
		for _, command := range []string{"set", "edit"} {
			said := settingSite(t, printersetting.Table[0]).printq("printer "+command+" p "+flags, "")
			if strings.Contains(said, "exit 2") != (command == refuses) {
				t.Errorf("%s %s: %s", command, flags, said)
			}
		}
	}
	at := newSite(t, nil)
	at.must("printer set p --device tray:/p --ttl 1h --ttl 2h --default n-up=2 --default n-up=4 --default portrait --default landscape=false", "")
	if said := at.must("printers export", ""); !strings.Contains(said, ",2h,") || !strings.Contains(said, ",number-up=4 orientation-requested=3,") {
		t.Errorf("the last value has not won:\n%s", said)
	}
}

func TestExportKeepsSpacesInOptions(t *testing.T) {
	first, second := newSite(t, nil), newSite(t, nil)
	first.must("printer set p --device tray:/p --default 'media-type=Heavy Paper' --offer 'media-type=Heavy Paper,a;b' --offer 'media-source=Tray 1,Tray 2'", "")
	second.must("printers apply -", first.must("printers export", ""))
	want := first.stored().Settings
	if got := second.stored().Settings; !proto.Equal(got, want) {
		t.Errorf("got {%v}, want {%v}", got, want)
	}
	// Older exports have no quotes.
	first.must("printers apply -", "name,defaults,offers\np,media-type=Heavy Paper,\"media-source=Tray 1,Tray 2 media-type=Heavy Paper,a;b\"\n")
	if got := first.stored().Settings; !proto.Equal(got, want) {
		t.Errorf("an older export has changed it to {%v}", got)
	}
}

func TestOrderOfShownSettings(t *testing.T) {
	at := newSite(t, nil)
	at.must("printer set p --device tray:/a --device tray:/b --default cpi=12 --offer media=A4 --ttl 1s --hold-for-release 1h --keep none", "")
	at.must("printer edit p --info i --location l --network 10.1.0.0/16 --network 10.2.0.0/16 --plain-network 10.2.0.0/16", "")
	const want = `
info            i
location        l
offer           media=A4
default option  cpi=12
open to         10.1.0.0/16
open to         10.2.0.0/16, also by IPP without TLS
if in doubt     wait
pool            balanced
ttl             1s
holds jobs      until their owners release them, for up to 1h0m0s
keep            none
retention       24h0m0s
durability      majority
`
	if shown := at.must("printer show p", ""); !strings.Contains(shown, want) {
		t.Error(shown)
	}
}
