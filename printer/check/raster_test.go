package check

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gosnmp/gosnmp"

	"printq/integration/emulator"
	"printq/integration/testsize"
	"printq/printer/codec/dialect"
	"printq/printer/codec/ql"
	"printq/printer/device"
)

// learnToRead lets the owner recognize the sheets that are rendered in this way.
func (o *owner) learnToRead(t *testing.T, d device.Drawing) {
	o.drawn = map[string]int{}
	for n := 1; n <= 11; n++ {
		for _, long := range []bool{false, d.Cut} {
			sheet, err := renderedSheet(d, n, long)
			if err != nil {
				t.Fatal(err)
			}
			o.drawn[sheet[len(sheet)/4:len(sheet)-40]] = n
		}
	}
}

func qlStatus(p *emulator.JetDirect) []byte {
	codec := &gosnmp.GoSNMP{Community: "public"}
	request, _ := codec.SnmpEncodePacket(gosnmp.GetRequest, []gosnmp.SnmpPDU{{Name: dialect.QL.StateOID, Type: gosnmp.Null}}, 0, 0)
	response, err := codec.SnmpDecodePacket(p.SNMPResponse(request))
	if err != nil || len(response.Variables) == 0 {
		return nil
	}
	status, _ := response.Variables[0].Value.([]byte)
	return status
}

func TestStarAndQL(t *testing.T) {
	const (
		tsp, mcPrint = address + "?speaks=star", address + "?speaks=starprnt"
		network, usb = address + "?status=ql", "file:/dev/usb/lp0?status=ql"
		usual        = "confirmation:note repeat:note"
	)
	models := map[string]options{tsp: emulator.StarTSP143, mcPrint: emulator.StarMCPrint3, network: emulator.BrotherQL820NWB, usb: emulator.BrotherQL820NWB}
	endsInside := func(o *owner) {
		o.instead[askRunOut] = func(context.Context) (string, error) { o.p.DuringPage(2, o.p.PaperOut); return "", nil }
	}
	for _, v := range []variant{ // query is what the verdict adds to the URI
		{name: "star", uri: tsp, promise: "confirmed", query: "&status=star", kept: true},
		{name: "starprnt", uri: mcPrint, owner: endsInside, promise: "confirmed", query: "&status=star"},
		{name: "star-counts-twice", uri: tsp, printer: func(o *options) { o.Thermal.CountsTwice = true }, promise: "confirmed", query: "&status=star", findings: "counter:note"},
		{name: "star-counts-per-connection", uri: tsp, printer: func(o *options) { o.Thermal.CountsPerConnection = true }, promise: "confirmed", query: "&status=star", findings: "counter:note"},
		{name: "star-early", uri: tsp, printer: func(o *options) { o.Thermal.ConfirmsEarly = true }, owner: endsInside, promise: "watched", query: "&status=star&confirm=off", findings: "without-paper:bad with-cover-open:bad run-out:bad"},
		{name: "star-old", uri: tsp, printer: func(o *options) { o.Thermal.Old = true }, promise: "watched", query: "&status=star&confirm=off", findings: "confirmation:bad"},
		{name: "starprnt-mute", uri: mcPrint, printer: func(o *options) { o.Thermal.Old, o.NoStatus = true, true }, promise: "sent", findings: "queries:bad"},

		{name: "ql", uri: network, promise: "watched", findings: usual, kept: true},
		{name: "ql-usb", uri: usb, printer: func(o *options) { o.Thermal.USB, o.PageTime = true, 5*time.Second }, promise: "watched", findings: usual},
		{name: "ql-red-tape", uri: network, printer: func(o *options) { o.Thermal.Roll = emulator.Roll{Width: 62, Red: true} }, promise: "watched", findings: usual},
		{name: "ql-ends-inside", uri: network, owner: func(o *owner) {
			endsInside(o)
			o.instead[askSoFar] = func(context.Context) (string, error) { o.says(askSeen, "4 6"); time.Sleep(thinkTime); return "4", nil }
		}, promise: "watched", findings: usual + " run-out:note"},
		{name: "ql-reloaded-early", uri: network, owner: func(o *owner) {
			o.instead[askCameOut] = func(context.Context) (string, error) {
				time.Sleep(time.Second)
				o.p.PaperIn()
				time.Sleep(thinkTime)
				return no, nil
			}
		}, promise: "watched", findings: usual},
		{name: "ql-wrong-roll", uri: network, owner: func(o *owner) { o.says(askRoll, "no") }, promise: "watched", findings: "roll:bad " + usual},
		{name: "ql-no-snmp", uri: network, printer: func(o *options) { o.NoStatus, o.Thermal.Roll = true, emulator.Roll{Width: 62} }, findings: "queries:bad"},
	} {
		t.Run(v.name, func(t *testing.T) {
			if !v.kept {
				testsize.NeedFull(t, "the variants take more than a second together")
			}
			printer := models[v.uri]
			if v.printer != nil {
				v.printer(&printer)
			}
			withOwner(t, printer, v.uri, func(t *testing.T, o *owner) {
				drawing := o.printer.Drawing
				if roll := ql.Roll(printer.Thermal.Roll); roll.Known() {
					o.printer.QLStatus = func(context.Context) []byte { return qlStatus(o.p) }
					drawing.QL = ql.Printer{Roll: roll}.String()
					drawing, _ = drawing.Loaded(roll.Media())
				}
				if o.learnToRead(t, drawing); v.owner != nil {
					v.owner(o)
				}
				began := time.Now()
				record, err := o.run(t)
				if dropped, asked := o.p.Violations(); err != nil || dropped+asked > 0 || time.Since(began) > 5*time.Minute {
					t.Fatalf("got %v after %v, with %d wrong labels and %d queries during a label", err, time.Since(began), dropped, asked)
				}
				file := written(t, record)
				verdict := Judge(mustRead(t, file))
				if verdict.Promise != v.promise || verdict.URI(v.uri) != v.uri+v.query || notGood(verdict) != v.findings {
					t.Errorf("got %s, %s\n%s\n%s", verdict.URI(v.uri), notGood(verdict), shown(verdict), file)
				}
				if replayed := verdict.URI(mustRead(t, file).URI()); strings.Contains(replayed, "speaks=starprnt") != (v.uri == mcPrint) {
					t.Errorf("a replay proposes %s", replayed)
				}
				if mustOpen(t, verdict.URI(v.uri)); v.kept && *rewrite {
					golden(t, "testdata/emulator-"+v.name+".json", file)
				}
				if v.name == "ql" {
					golden(t, "testdata/conversation-ql.txt", o.heard.String())
				}
			})
		})
	}
}

func TestQLKeepsTheLabelOfAnEarlierJob(t *testing.T) {
	model := emulator.BrotherQL820NWB
	model.Thermal.USB, model.Thermal.StartDelays[0] = true, ql.StartTime
	for _, tornBytes := range []int{0, 500} {
		withOwner(t, model, "file:/dev/usb/lp0?speaks=ql&media=62x29mm", func(t *testing.T, o *owner) {
			label, _ := renderedSheet(o.printer.Drawing, 9, false)
			conn, _ := o.printer.Dial(t.Context())
			io.WriteString(conn, label+label[:tornBytes])
			conn.Close()
			o.printer.Torn = tornBytes > 0
			o.says(askSeen, "stop")
			o.run(t)
			time.Sleep(time.Minute)
			if n := len(o.p.Pages()); n != 2 {
				t.Errorf("after %d bytes of a torn label: got %d labels, want 2", tornBytes, n)
			}
		})
	}
}

func TestQLKeepsLabelsDespiteHastyAnswers(t *testing.T) {
	model := emulator.BrotherQL820NWB
	model.Thermal.USB, model.Thermal.StartDelays[0] = true, time.Minute
	withOwner(t, model, "file:/dev/usb/lp0?status=ql&confirm=off", func(t *testing.T, o *owner) {
		for question, answer := range map[string]string{askSeen: "1", askStray: no, askPaperOut: "", askCameOut: "stop"} {
			o.instead[question] = func(context.Context) (string, error) { return answer, nil }
		}
		o.run(t)
		time.Sleep(3 * time.Minute)
		if n := len(o.p.Pages()); n != 2 {
			t.Errorf("got %d labels, want 2", n)
		}
	})
}

// A QL crops what is outside the printable area, which must not take a side of the frame.
func TestFrameFitsTheRoll(t *testing.T) {
	for _, media := range []string{"12mm", "29mm", "62x29mm"} {
		sheet, err := renderedSheet(mustOpen(t, address+"?speaks=ql&media="+media).Describe(nil, "").Drawing, 12, false)
		if p := emulator.QLPicture([]byte(sheet)); err != nil || slices.Index(p.Pix, 0) < p.Stride {
			t.Errorf("%s: the frame touches the edge: %v", media, err)
		}
	}
}

// The advice for a printer that ignores queries must keep its language, and be a valid URI.
func TestWithoutStatus(t *testing.T) {
	for query, want := range map[string]string{
		"speaks=starprnt&status=star": "speaks=starprnt", "status=star": "speaks=star", "status=ql": "status=ql",
		"tls=on&pin=any&status=zpl": "tls=on&pin=any&status=zpl",
	} {
		if got := strings.TrimPrefix(WithoutStatus(address+"?"+query), address+"?"); got != want {
			t.Errorf("%s: got %s, want %s", query, got, want)
		}
	}
}
