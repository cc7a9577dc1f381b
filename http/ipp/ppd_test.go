package ipp

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/printer/ticket"
)

func (p announced) ppd() string {
	status, _ := p.n.Printer("office")
	return string(PPD(status))
}

var (
	openUI      = regexp.MustCompile(`(?m)^\*OpenUI \*(\w+)`)
	translation = regexp.MustCompile(`^[^/:]*`)
)

// ppdChoices returns the choices of an option, and its default.
func ppdChoices(ppd, option string) (choices []string, usual string) {
	for line := range strings.SplitSeq(ppd, "\n") {
		if rest, ok := strings.CutPrefix(line, "*"+option+" "); ok {
			choices = append(choices, translation.FindString(rest))
		} else if rest, ok := strings.CutPrefix(line, "*Default"+option+": "); ok {
			usual = rest
		}
	}
	return choices, usual
}

// The PPD has the values and the defaults of IPP, and a job that names a choice gets that value.
func TestPPDChoicesAreUnderstood(t *testing.T) {
	forFleet(t, func(p announced) {
		ppd := p.ppd()
		for _, m := range openUI.FindAllStringSubmatch(ppd, -1) {
			o := ticket.Find(m[1])
			same := func(a, b string) bool {
				a, _ = o.Normalize(a)
				b, _ = o.Normalize(b)
				return a != "" && a == b || ticket.SameSize(a, b)
			}
			choices, usual := ppdChoices(ppd, m[1])
			told := p.text(o.Name + "-default")
			if isMediaMember(o.Name) {
				told = textsIn(collectionIn(p.attrs, "media-col-default"), o.Name)[0]
			}
			if !same(usual, told) {
				p.Errorf("the default %s is %s, but %s by IPP", m[1], usual, told)
			}
			supported := textsIn(p.attrs, o.Name+"-supported")
			for _, choice := range choices {
				if !slices.ContainsFunc(supported, func(value string) bool { return same(choice, value) }) {
					p.Errorf("%s=%s is not among %q", m[1], choice, supported)
				}
				if m[1] != "PageRegion" { // it has the choices of PageSize
					p.carriesOut(names(m[1], choice), o.Name, func(value string) bool { return same(choice, value) })
				}
			}
		}
	})
}

func TestPPDValues(t *testing.T) {
	for name, lines := range map[string][]string{
		"zpl": {"*DefaultPageSize: 100x50mm", `*PaperDimension 100x50mm: "283.46 141.73"`, "*DefaultResolution: 203dpi", "*DefaultColorModel: Gray"},
		"offers": {
			"*DefaultPageSize: Letter", `*ImageableArea A4: "11.99 11.99 583.29 829.90"`, "*DefaultInputSlot: Tray2", `*InputSlot Tray1/Tray 1: ""`,
			"*DefaultMediaType: StationeryLetterhead", "*DefaultDuplex: None",
		},
		"ipp laser":  {`*InputSlot large-capacity/Large Capacity: ""`, `*ImageableArea Letter: "11.34 11.34 600.66 780.66"`},
		"ipp inkjet": {`*ColorModel RGB/Color: ""`, "*ParamCustomPageSize Width: 1 points 216 612"},
	} {
		ppd := announce(t, setups[name]).ppd()
		for _, line := range lines {
			if !strings.Contains(ppd, "\n"+line+"\n") {
				t.Errorf("%s: no line %s in\n%s", name, line, ppd)
			}
		}
	}
}

// oddWords has a device whose keywords would end a string or a line of a PPD.
var oddWords = setup{devices: "ipp://odd", reports: map[string]goipp.Attributes{"odd": {
	mediaColSupported, textValues("printer-make-and-model", "odd\"\n*Odd: \""),
	names("media-source-supported", "main", "manual", "MAIN", "custom", "odd\"", "odd\n*Odd: x", "odd/x", "odd: x", "odd <0A>", strings.Repeat("odd", 14)),
	names("media-type-supported", "odd paper", "labels", "cardstock"),
	keywords("media-supported", "odd\"\n*Odd_x_10x20mm", "iso_a4_210x297mm", "odd_tiny_1e0x+2mm"),
}}}

func TestPPDHasNoForeignText(t *testing.T) {
	ppd := announce(t, oddWords).ppd()
	if choices, _ := ppdChoices(ppd, "InputSlot"); strings.Contains(strings.ToLower(ppd), "odd") || !slices.Equal(choices, []string{"Main", "Manual"}) {
		t.Error(ppd)
	}
}

// Clients copy attributes into a PPD of their own.
func TestAttributesFitIntoPPD(t *testing.T) {
	odd := `media-type=4x6"photo media-source=a\b output-bin=a"b`
	offered := setup{devices: "socket://laser.invalid?speaks=pcl", offers: odd + ` media=a"b_x_10x20mm`, defaults: odd}
	for _, a := range slices.Concat(announce(t, oddWords).attrs, announce(t, offered).attrs) {
		if text := a.Values.String(); strings.ContainsAny(text, "\"\\\r\n") {
			t.Errorf("%s is %q", a.Name, text)
		}
	}
}

func TestPPDPassesCUPSTestPPD(t *testing.T) {
	tool, err := exec.LookPath("cupstestppd")
	if err != nil {
		notInstalled(t, "cupstestppd is not installed (Debian: cups-client)")
	}
	dir := t.TempDir()
	var files []string
	add := func(p announced) {
		files = append(files, filepath.Join(dir, fmt.Sprint(len(files), "-", filepath.Base(p.Name()), ".ppd")))
		write(t, files[len(files)-1], []byte(p.ppd()))
	}
	forFleet(t, add)
	add(announce(t, oddWords))
	if out, err := exec.Command(tool, files...).CombinedOutput(); err != nil || strings.Count(string(out), ": PASS") != len(files) {
		t.Errorf("%v: %s", err, regexp.MustCompile(`(?m)^.*(: PASS|WARN).*\n`).ReplaceAll(out, nil))
	}
}
