package ipp

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/printer/document"
	"printq/printer/profile"
	"printq/printer/ticket"
	"printq/queue"
)

// samples are enough of each format to be detected.
var samples = map[string]string{
	document.PDF: documents["document-a4.pdf"], document.PostScript: documents["document-a4.ps"], document.JPEG: documents["gray.jpg"],
	document.PNG: "\x89PNG\r\n\x1a\n\x00\x00\x00\rIHDR", document.GIF: "GIF89a\x01\x00\x01\x00\x00\x00", document.TIFF: "II*\x00\x08\x00\x00\x00\x00\x00",
	document.PWG: "RaS2PwgRaster\x00", document.URF: "UNIRAST\x00\x00\x00\x00\x00", document.Text: "a page\n",
	document.PCL: "\x1bE\x1b&l0Oa page\f\x1bE", document.PCLXL: ") HP-PCL XL;2;0\n\xd1\x58\x02", pclm: "%PDF-1.7\n%PCLm 1.0\n%%EOF\n",
	document.ZPL: "^XA^FO9,9^FDa^FS^XZ", document.EPL: "N\nA9,9,0,1,1,1,N,\"a\"\nP1\n",
	document.TSPL: "SIZE 4,6\r\nCLS\r\nPRINT 1\r\n", document.ESCPOS: "\x1b@a receipt\n\x1dV\x00",
}

// print sends a document, and returns its job. It is nil if the job, or one of its attributes, was refused.
func (p announced) print(format string, job ...goipp.Attribute) *queue.Job {
	m := message(goipp.OpPrintJob, "office", mimeTypes("document-format", format), boolean("ipp-attribute-fidelity", true))
	m.Job = job
	a, _ := post(p, p.h, m, samples[document.Canonical(format)])
	if goipp.Status(a.Code) != goipp.StatusOk {
		return nil
	}
	j, _ := p.n.Job(uint64(jobIDs(a)[0]))
	return j.Job
}

// assignments returns what the driver of each device decides about a job, or false if one would refuse its document.
func (p announced) assignments(j *queue.Job) (all []ticket.Assignment, ok bool) {
	status, _ := p.n.Printer("office")
	for _, record := range status.Devices {
		d := profile.Device(record.Uri, profile.State(record))
		a := ticket.Assign(ticket.Of(j.Options), ticket.Document{Format: j.Format, Edition: j.Edition, Separable: true}, d)
		if a.Route != ticket.Render && len(d.Reads) > 0 && !slices.Contains(d.Reads, j.Format) {
			return nil, false
		}
		if len(d.Reads) > 0 {
			all = append(all, a)
		}
	}
	return all, true
}

// carriesOut checks that a PDF with an attribute gets the option, and that every device whose language is known carries it out.
func (p announced) carriesOut(a goipp.Attribute, option string, is func(value string) bool) {
	p.Helper()
	j := p.print(document.PDF, a)
	if j == nil {
		p.Errorf("%s=%s is refused", a.Name, a.Values)
		return
	}
	all, _ := p.assignments(j)
	for _, assigned := range all {
		if by, asked := assigned.By[option]; asked && by == ticket.Nobody {
			p.Errorf("%s=%s: %v", a.Name, a.Values, assigned.Warnings)
		}
	}
	value := queue.OptionValue(j.Options, option)
	if o := ticket.Find(option); value == "" && len(o.Neutral) > 0 && slices.ContainsFunc(o.Neutral, is) {
		return
	}
	if len(all) > 0 && !is(value) {
		p.Errorf("%s=%s gives the job %s=%s and the warnings %v", a.Name, a.Values, option, value, j.Warnings)
	}
}

func (p announced) carriesOutValue(a goipp.Attribute, option string, v goipp.Values) {
	p.Helper()
	want, _ := ticket.Find(option).Normalize(ticket.Typed(v))
	p.carriesOut(a, option, func(value string) bool { return value == want })
}

func TestFormatsAreAnnouncedIfTheyPrint(t *testing.T) {
	details := map[string]string{
		document.URF: urfSupported, document.PWG: pwgResolutions, document.PDF: "pdf-versions-supported", pclm: "pclm-source-resolution-supported",
	}
	forFleet(t, func(p announced) {
		listed := strings.Split(strings.ToLower(p.text("document-format-supported")), ",")
		if !slices.Contains(listed, strings.ToLower(p.text("document-format-preferred"))) {
			p.Errorf("the preferred format %q is not among %q", p.text("document-format-preferred"), listed)
		}
		for format := range samples {
			j := p.print(format)
			prints := j != nil && j.Format == format
			if prints {
				_, prints = p.assignments(j)
			}
			// No client can make a raster that the devices do not describe.
			excused := strings.Contains(p.devices, "ipp:") && p.text(details[format]) == "" && details[format] != "" && format != document.PDF
			if is := slices.Contains(listed, format); is != prints && (is || !excused) {
				p.Errorf("%s: announced %t, prints %t", format, is, prints)
			}
		}
		for format, detail := range details {
			if format != pclm && slices.Contains(listed, format) != (p.text(detail) != "") {
				p.Errorf("the formats are %q, but %s is %q", listed, detail, p.text(detail))
			}
		}
	})
}

func TestAnnouncedValuesAreCarriedOut(t *testing.T) {
	forFleet(t, func(p announced) {
		for _, o := range ticket.Table {
			name, supported := o.Name, p.values(o.Name+"-supported")
			if p.reports != nil && o.Stage != ticket.Printing { // printq's own, which are the same for all models
				supported = supported[max(0, len(supported)-1):]
			}
			for i, v := range supported {
				a := goipp.Attribute{Name: name, Values: supported[i : i+1]}
				switch {
				case v.T == goipp.TagRange, v.T == goipp.TagBoolean, name == ticket.Charset:
				case name == ticket.Media && limitPattern().MatchString(v.V.String()):
				case isMediaMember(name):
					p.carriesOutValue(collections("media-col", goipp.Collection{a}), name, a.Values)
				default:
					p.carriesOutValue(a, name, a.Values)
				}
			}
		}
		database := p.values("media-col-database")
		for _, v := range database[max(0, len(database)-3):] { // all sizes were asked for by name
			col := v.V.(goipp.Collection)
			name := col[0].Values[0].V.String()
			p.carriesOut(collections("media-col", col[1:]), ticket.Media, func(value string) bool { return ticket.SameSize(value, name) })
		}
	})
}

func TestDefaultsAreSupported(t *testing.T) {
	forFleet(t, func(p announced) {
		var among func(where, name string, values goipp.Values)
		among = func(where, name string, values goipp.Values) {
			for _, v := range values {
				col, isCollection := v.V.(goipp.Collection)
				switch {
				case v.T == goipp.TagNoValue, name == "job-priority", name == ticket.Darkness: // these two list a number of levels
				case name == "media-size-name":
					among(where, ticket.Media, goipp.Values{v})
				case name == "media-col" && isCollection:
					for _, member := range col {
						among(where, member.Name, member.Values)
						among(where, "media-col", keywords("", member.Name).Values)
					}
				case !contains(p.values(name+"-supported"), v.V):
					p.Errorf("%s has %v, but %s-supported is %v", where, v.V, name, p.values(name+"-supported"))
				}
			}
		}
		suffix, seen := regexp.MustCompile(`-(default|ready|database)$`), map[string]bool{}
		for _, a := range p.attrs {
			if seen[a.Name] {
				p.Errorf("%s occurs twice", a.Name)
			}
			if seen[a.Name] = true; suffix.MatchString(a.Name) {
				among(a.Name, suffix.ReplaceAllString(a.Name, ""), a.Values)
			}
		}
	})
}

func TestColorIsAnnouncedAlike(t *testing.T) {
	forFleet(t, func(p announced) {
		status, _ := p.n.Printer("office")
		color := p.text("color-supported") == "true"
		for where, claimed := range map[string]bool{
			"DNS-SD":  slices.Contains(p.h.TXT(status, "a:631", true, false), "Color=T"),
			"PPD":     strings.Contains(string(PPD(status)), "*ColorDevice: True"),
			"rasters": strings.Contains(strings.ToLower(p.text(urfSupported)+p.text(pwgTypes)), "rgb") || color && p.text(urfSupported)+p.text(pwgTypes) == "",
			"modes":   slices.Contains(textsIn(p.attrs, "print-color-mode-supported"), "color") || p.text("print-color-mode-default") == "auto",
		} {
			if claimed != color {
				p.Errorf("color-supported is %t, but color in the %s is %t", color, where, claimed)
			}
		}
	})
}

func TestAnnouncedValues(t *testing.T) {
	black := map[string]string{"color-supported": "false", "print-color-mode-supported": "auto,monochrome", "print-color-mode-default": "monochrome"}
	unknown := map[string]string{"color-supported": "true", "print-color-mode-default": "auto"}
	for _, c := range []struct {
		setup string
		want  map[string]string // a member of a collection follows a slash
	}{
		{"zpl", black},
		{"escpos", black},
		{"ps in black", black},
		{"pclxl", black},
		{"ps", unknown},
		{"pdf", unknown},
		{"lpd", unknown},
		{"ipp laser", black},
		{"ps in color", map[string]string{"color-supported": "true", "print-color-mode-supported": "auto,color,monochrome"}},
		{"zpl", map[string]string{
			"media-supported": "custom_100x50mm_100x50mm,custom_min_6x6mm,custom_max_104x990mm", "media-col-default/media-top-margin": "1", "printer-kind": "labels",
			urfSupported: "V1.4,CP255,W8,RS203,IS1,MT1,OB10,PQ4", "document-format-preferred": "application/pdf",
		}},
		{"narrow roll", map[string]string{"media-default": "custom_48x297mm_48x297mm", "printer-kind": "receipt"}},
		{"offers", map[string]string{"media-col-default/media-source": "tray-2", "media-col-default/media-type": "stationery-letterhead"}},
		{"alias", map[string]string{"media-col-default/media-source": "by-pass-tray", "media-col-default/media-size-name": "na_letter_8.5x11in"}},
		{"defaults beyond offers", map[string]string{"media-source-supported": "auto,tray-3", "media-col-default/media-type": "labels"}},
		{"defaults that are wrong", map[string]string{"sides-supported": "one-sided", "media-supported": "na_index-4x6_4x6in,custom_min_6x6mm,custom_max_104x990mm"}},
		{"ipp laser", map[string]string{"media-col-default/media-source": "tray-1", "media-col-database/media-left-margin": "400"}},
		{"ipp inkjet", map[string]string{
			"document-format-supported": "application/octet-stream,application/pdf,image/pwg-raster,image/urf,image/jpeg,image/png,text/plain," +
				"image/tiff,image/gif,application/PCLm",
			"document-format-preferred": "application/pdf", "pclm-strip-height-preferred": "16", urfSupported: "W8,SRGB24,RS300,DM3", pwgBack: "normal",
			"media-col-database/media-bottom-margin": "500", "media-col-database/media-source": "", "media-bottom-margin-supported": "500",
			"media-ready": "om_small-photo_100x150mm", "media-col-ready/media-source": "photo",
		}},
		{"ipp label", map[string]string{"media-default": "oe_address_1.25x3.5in", "media-col-default/media-top-margin": "1"}},
		{"pool of lasers", map[string]string{urfSupported: "W8,RS600,DM1", "color-supported": "false"}},
		{"pool of socket and ipp", map[string]string{urfSupported: "W8,RS600,DM1"}},
		{"pool of ipp printers", map[string]string{"media-bottom-margin-supported": "500", "media-top-margin-supported": "400", urfSupported: ""}},
	} {
		t.Run(c.setup, func(t *testing.T) {
			p := announce(t, setups[c.setup])
			for name, want := range c.want {
				got := p.text(name)
				if col, member, ok := strings.Cut(name, "/"); ok {
					got = strings.Join(textsIn(collectionIn(p.attrs, col), member), ",")
				}
				if got != want {
					t.Errorf("%s is %q, want %q", name, got, want)
				}
			}
		})
	}
}

func TestValidateFormat(t *testing.T) {
	for _, c := range []struct {
		setup, format string
		want          goipp.Status
	}{
		{"zpl", document.PostScript, goipp.StatusErrorDocumentFormatNotSupported},
		{"pclxl", document.PostScript, goipp.StatusErrorDocumentFormatNotSupported},
		{"ps", document.PostScript, goipp.StatusOk},
		{"epl", document.ZPL, goipp.StatusOk},
	} {
		wantStatus(t, ask(t, handler(t, setups[c.setup].node(t)), goipp.OpValidateJob, "office", mimeTypes("document-format", c.format)), c.want)
	}
}

func TestClaimMopria(t *testing.T) {
	for claim, want := range map[bool]string{false: "", true: "1.3"} {
		n := newNode("office")
		h := handler(t, n)
		h.options.ClaimMopria = claim
		p, _ := n.Printer("office")
		got, _ := textOf(ask(t, h, goipp.OpGetPrinterAttributes, "office").Printer, "mopria-certified")
		if record := h.TXT(p, "a:631", true, false); got != want || slices.Contains(record, "mopria-certified=1.3") != claim {
			t.Errorf("with ClaimMopria %t, mopria-certified is %q and the record %q", claim, got, record)
		}
	}
}

// CUPS sends the default auto back as color. At a printer that prints only black, color is the user's own choice.
func TestDefaultColorModeGivesNoWarning(t *testing.T) {
	for setup, warns := range map[string]bool{"ps": false, "lpd": false, "pdf": false, "ps in color": false, "ps in black": true} {
		p := announce(t, setups[setup])
		m := message(goipp.OpPrintJob, "office")
		m.Job.Add(keywords(ticket.ColorMode, "color"))
		a, _ := post(t, p.h, m, samples[document.PDF])
		j, _ := p.n.Job(uint64(jobIDs(a)[0]))
		if len(j.Warnings) > 0 != warns {
			t.Errorf("%s: the warnings are %v", setup, j.Warnings)
		}
	}
}
