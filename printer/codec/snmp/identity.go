package snmp

import (
	"context"
	"regexp"
	"strings"

	"github.com/gosnmp/gosnmp"

	"printq/printer/reach"
)

// deviceIDs are the objects that may hold an IEEE 1284 device ID. All but Epson's are those of CUPS (backend/snmp.c) and PAPPL
// (device-network.c).
var deviceIDs = []string{
	".1.3.6.1.4.1.2699.1.2.1.2.1.1.3.1", // ppmPrinterIEEE1284DeviceId of the Printer Port Monitor MIB
	".1.3.6.1.4.1.11.2.3.9.1.1.7.0",     // HP, and many others
	".1.3.6.1.4.1.641.2.1.2.1.3.1",      // Lexmark
	".1.3.6.1.4.1.367.3.2.1.1.1.11.0",   // Ricoh
	".1.3.6.1.4.1.10642.1.3.0",          // Zebra
	".1.3.6.1.4.1.1248.1.2.2.1.1.1.1.1", // Epson
}

// Objects of the first device of a host, which in a printer is the printer.
const (
	sysDescr                 = ".1.3.6.1.2.1.1.1.0"
	hrDeviceDescr            = ".1.3.6.1.2.1.25.3.2.1.3.1"
	inputLength, inputWidth  = ".1.3.6.1.2.1.43.8.2.1.4", ".1.3.6.1.2.1.43.8.2.1.5" // prtInputMediaDim…Declared
	markerProcessColorants   = ".1.3.6.1.2.1.43.10.2.1.6.1.1"
	prtInterpreterLangFamily = ".1.3.6.1.2.1.43.15.1.1.2"
	printerMIB               = ".1.3.6.1.2.1.43"
)

// families has the names that device IDs use for values of PrtInterpreterLangFamilyTC.
var families = map[int64]string{3: "PCL", 5: "PJL", 6: "POSTSCRIPT", 47: "PCLXL", 54: "PDF"}

const maxInterpreters, maxInputs = 24, 8

// An Identity is what an agent says about its host. Its texts are valid UTF-8, and otherwise as the agent sent them.
type Identity struct {
	// DeviceIDs are the values of the objects that may hold an IEEE 1284 device ID.
	DeviceIDs []string
	// System describes the host, and Printer its printer. Printer is empty without the Printer MIB.
	System, Printer string
	// Interpreters are the printer's languages, as far as printq knows them: PJL, PCL, PCLXL, POSTSCRIPT and PDF.
	Interpreters []string
	Color        bool
	// Trays has the length and width of the paper in each tray, in micrometers or ten-thousandths of an inch.
	Trays [][2]int64
}

// Identify asks the agent at a host what it is. If the agent falls silent, the result has what it said until then. The error
// says that it has not answered at all.
func Identify(ctx context.Context, host string, port uint16, policy *reach.Policy) (id Identity, err error) {
	c, done, err := (&Agent{host: host, port: port, policy: policy}).connect(ctx)
	if err != nil {
		return id, err
	}
	defer done()
	if id.System, err = getText(c, sysDescr); err != nil {
		return id, err
	}
	for _, oid := range deviceIDs { // one at a time: SNMPv1 fails a request for one missing object
		text, err := getText(c, oid)
		if err != nil {
			return id, nil
		} else if text != "" {
			id.DeviceIDs = append(id.DeviceIDs, text)
		}
	}
	id.readPrinter(c)
	return id, nil
}

var makerField, modelField = regexp.MustCompile(`(?i)\b(?:MFG|MFR|MANUFACTURER):([^;]*)`), regexp.MustCompile(`(?i)\b(?:MDL|MODEL):([^;]*)`)

// Model returns the printer's maker and model, or "" if the agent does not say.
func (a *Agent) Model(ctx context.Context) string {
	if a == nil {
		return ""
	}
	id, _ := Identify(ctx, a.host, a.port, a.policy) // empty after an error
	for _, text := range id.DeviceIDs {
		if maker, model := makerField.FindStringSubmatch(text), modelField.FindStringSubmatch(text); maker != nil && model != nil {
			return maker[1] + " " + model[1]
		}
	}
	return id.Printer
}

func (id *Identity) readPrinter(c *gosnmp.GoSNMP) {
	rows, err := walk(c, []string{printerMIB}, "", 1)
	if len(rows) == 0 || err != nil {
		return
	}
	if id.Printer, err = getText(c, hrDeviceDescr); err != nil {
		return
	}
	if rows, err = walk(c, []string{prtInterpreterLangFamily}, ".1", maxInterpreters); err != nil {
		return
	}
	for _, r := range rows {
		if name := families[r.number(0, 0)]; name != "" {
			id.Interpreters = append(id.Interpreters, name)
		}
	}
	colorants, err := get[int](c, markerProcessColorants)
	id.Color = colorants >= 3
	if err != nil {
		return
	}
	rows, _ = walk(c, []string{inputLength, inputWidth}, ".1", maxInputs)
	for _, r := range rows {
		id.Trays = append(id.Trays, [2]int64{r.number(0, 0), r.number(1, 0)})
	}
}

// getText returns a string object, or "" if the agent has none.
func getText(c *gosnmp.GoSNMP, oid string) (string, error) {
	text, err := get[[]byte](c, oid)
	if len(text) > 2 && text[0] < '\t' { // on a parallel port, a device ID begins with its length, and some agents pass that on
		text = text[2:]
	}
	return strings.TrimSpace(decode(text, 0)), err
}
