package ipp

import (
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"
)

// setRequest returns a request with printer attributes.
func setRequest(op goipp.Op, printer string, attrs ...goipp.Attribute) *goipp.Message {
	m := message(op, printer)
	m.Printer = attrs
	return m
}

func TestSetPrinterAttributes(t *testing.T) {
	for _, c := range []struct {
		name    string
		printer string
		attrs   goipp.Attributes
		want    goipp.Status
	}{
		{"text", "office", goipp.Attributes{textValues("printer-info", "labels"), textValues("printer-location", "hall 3")}, goipp.StatusOk},
		{"default size", "office", goipp.Attributes{keywords("media-default", "iso_a6_105x148mm")}, goipp.StatusOk},
		{"deleted", "office", goipp.Attributes{outOfBand("printer-info", goipp.TagDeleteAttr)}, goipp.StatusOk},
		{"no attributes", "office", nil, goipp.StatusErrorBadRequest},
		{"unknown printer", "nowhere", goipp.Attributes{textValues("printer-info", "labels")}, goipp.StatusErrorNotFound},
		{"not settable", "office", goipp.Attributes{textValues("printer-info", "labels"), enums("printer-state", 3)}, goipp.StatusErrorAttributesNotSettable},
		{"unknown size", "office", goipp.Attributes{textValues("printer-info", "labels"), keywords("media-default", "iso_a99")}, goipp.StatusErrorAttributesOrValues},
		{"no geo URI", "office", goipp.Attributes{uris("printer-geo-location", "http://a")}, goipp.StatusErrorAttributesOrValues},
		{"too long", "office", goipp.Attributes{textValues("printer-info", strings.Repeat("x", 128))}, goipp.StatusErrorAttributesOrValues},
		{"two values", "office", goipp.Attributes{textValues("printer-info", "a", "b")}, goipp.StatusErrorAttributesOrValues},
		{"wrong syntax", "office", goipp.Attributes{integers("printer-info", 3)}, goipp.StatusErrorAttributesOrValues},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := newNode("office")
			h := handler(t, n)
			post(t, h, setRequest(goipp.OpSetPrinterAttributes, "office", textValues("printer-info", "old")), "")
			before := n.Cluster().Seq
			a, _ := post(t, h, setRequest(goipp.OpSetPrinterAttributes, c.printer, c.attrs...), "")
			wantStatus(t, a, c.want)
			if changed := n.Cluster().Seq > before; changed != (c.want == goipp.StatusOk) {
				t.Errorf("the printer changed: %v", changed)
			}
			if c.want != goipp.StatusOk {
				return
			}
			got := ask(t, h, goipp.OpGetPrinterAttributes, "office").Printer
			for _, want := range c.attrs {
				if want.Values[0].T == goipp.TagDeleteAttr {
					want = textValues(want.Name, "office") // the default is the printer's name
				}
				if !find(got, want.Name).Values.Equal(want.Values) {
					t.Errorf("%s is %v", want.Name, find(got, want.Name))
				}
			}
		})
	}
	a := ask(t, handler(t, newNode("office")), goipp.OpGetPrinterSupportedValues, "office", keywords("requested-attributes", "printer-info", "media-default"))
	wantStatus(t, a, goipp.StatusOk)
	if len(a.Printer) != 2 || find(a.Printer, "printer-info").Values[0].T != goipp.TagAdminDefine {
		t.Errorf("Get-Printer-Supported-Values returns %v", a.Printer)
	}
}

func TestPrinterOperations(t *testing.T) {
	n := newNode("office", "store")
	h := handler(t, n)
	accepting := func() string {
		return find(ask(t, h, goipp.OpGetPrinterAttributes, "store").Printer, "printer-is-accepting-jobs").Values.String()
	}
	for _, op := range []goipp.Op{goipp.OpDisablePrinter, goipp.OpCupsRejectJobs, goipp.OpShutdownPrinter} {
		wantStatus(t, ask(t, h, op, "store"), goipp.StatusOk)
		if accepting() != "false" {
			t.Errorf("the printer accepts jobs after %v", op)
		}
		back := map[goipp.Op]goipp.Op{goipp.OpDisablePrinter: goipp.OpEnablePrinter, goipp.OpCupsRejectJobs: goipp.OpCupsAcceptJobs, goipp.OpShutdownPrinter: goipp.OpStartupPrinter}[op]
		wantStatus(t, ask(t, h, back, "store"), goipp.StatusOk)
		if p, _ := n.Printer("store"); accepting() != "true" || p.Paused {
			t.Errorf("the printer accepts no jobs after %v", back)
		}
	}
	wantStatus(t, ask(t, h, goipp.OpCupsGetDefault, ""), goipp.StatusErrorNotFound)
	wantStatus(t, ask(t, h, goipp.OpCupsSetDefault, "store"), goipp.StatusOk)
	a := ask(t, h, goipp.OpCupsGetDefault, "")
	wantStatus(t, a, goipp.StatusOk)
	if got := find(a.Printer, "printer-name").Values.String(); got != "store" {
		t.Errorf("the default printer is %s, want store", got)
	}
	wantStatus(t, ask(t, h, goipp.OpHoldNewJobs, "store"), goipp.StatusOk)
	if got := find(ask(t, h, goipp.OpGetPrinterAttributes, "store").Printer, "printer-state-reasons").Values.String(); got != "hold-new-jobs" {
		t.Errorf("printer-state-reasons is %s, want hold-new-jobs", got)
	}
	wantStatus(t, ask(t, h, goipp.OpReleaseHeldNewJobs, "store"), goipp.StatusOk)
	for _, op := range []goipp.Op{goipp.OpEnablePrinter, goipp.OpHoldNewJobs, goipp.OpCupsSetDefault} {
		wantStatus(t, ask(t, h, op, "nowhere"), goipp.StatusErrorNotFound)
		wantStatus(t, ask(t, h, op, ""), goipp.StatusErrorBadRequest)
	}
	wantStatus(t, ask(t, h, goipp.OpCupsRejectJobs, "store"), goipp.StatusOk)
	wantStatus(t, ask(t, h, goipp.OpCreateJob, "store"), goipp.StatusErrorNotAcceptingJobs)
}

// CUPS's commands send the reason in another attribute than RFC 8011 has for it.
func TestReasonForPause(t *testing.T) {
	n := newNode("office")
	h := handler(t, n)
	for _, name := range []string{"message", "printer-state-message"} {
		wantStatus(t, ask(t, h, goipp.OpPausePrinter, "office", textValues(name, "no paper")), goipp.StatusOk)
		lines, _ := n.Lines(n.Cluster().Seq, 1)
		if line := string(lines[0].JSON); !strings.Contains(line, `"for":"ann","why":"no paper"`) {
			t.Errorf("%s is logged as %s, want no paper by ann", name, line)
		}
		wantStatus(t, ask(t, h, goipp.OpResumePrinter, "office"), goipp.StatusOk)
	}
}

func TestIdentifyPrinter(t *testing.T) {
	h := handler(t, newNode("office"))
	wantStatus(t, ask(t, h, goipp.OpIdentifyPrinter, "office"), goipp.StatusOk)
	wantStatus(t, ask(t, h, goipp.OpIdentifyPrinter, "office", keywords("identify-actions", "display", "sound")), goipp.StatusOkIgnoredOrSubstituted)
	wantStatus(t, ask(t, h, goipp.OpIdentifyPrinter, "office", keywords("identify-actions", "sound")), goipp.StatusOkIgnoredOrSubstituted)
	wantStatus(t, ask(t, h, goipp.OpIdentifyPrinter, "nowhere"), goipp.StatusErrorNotFound)
}
