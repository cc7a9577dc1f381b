package winport

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"

	"printq/internal/winpath"
)

// A Port is a place where a printer may be connected.
type Port struct {
	URI         string `json:"uri"`
	Description string `json:"description"`
}

// A usbPrinter is what Windows knows about a printer that is plugged in.
type usbPrinter struct {
	path     string // for CreateFile
	id       string // the device instance ID, such as USB\VID_04B8&PID_0202\SERIAL
	parentID string // has the serial number, if the printer is one function of a composite device
	location string // of the USB socket
	product  string
}

var (
	instanceID = regexp.MustCompile(`VID_([0-9A-F]{4})&PID_([0-9A-F]{4})(?:&MI_([0-9A-F]{2}))?[^\\]*\\(.+)`)
	needsQuote = regexp.MustCompile(`[^\w-]`)
)

// names returns the printer's name by its model, and by its serial number. Either is empty if it is unknown.
func (p usbPrinter) names() (byModel, bySerial string) {
	m := instanceID.FindStringSubmatch(strings.ToUpper(p.id))
	if m == nil {
		return "", ""
	}
	byModel = "/usb/" + m[1] + "-" + m[2]
	function := m[3]
	serial := m[4]
	if function != "" {
		if m = instanceID.FindStringSubmatch(strings.ToUpper(p.parentID)); m == nil {
			return byModel, ""
		}
		serial = m[4] + "-" + function // a fax may be a second printer of the same device
	}
	if strings.ContainsRune(serial, '&') { // Windows has made it up
		return byModel, ""
	}
	return byModel, byModel + "/" + needsQuote.ReplaceAllString(serial, "-")
}

// bySocket returns the name of this model in this USB socket.
func (p usbPrinter) bySocket() string {
	byModel, _ := p.names()
	return fmt.Sprintf("%s%s%08X", byModel, winpath.AtSocket, crc32.ChecksumIEEE([]byte(cmp.Or(p.location, p.id))))
}

// nameAmong returns the best name that none of the other printers could have. The model alone is not enough, because a printer of the
// same model may be turned off.
func (p usbPrinter) nameAmong(all []usbPrinter) string {
	byModel, bySerial := p.names()
	for _, other := range all {
		switch otherModel, otherSerial := other.names(); {
		case other == p, otherModel != byModel:
		case otherSerial == "", bySerial == otherSerial:
			// Cheap printers share a serial number. Windows shows it for whichever was turned on first.
			return p.bySocket()
		}
	}
	return cmp.Or(bySerial, p.bySocket())
}

var errAmbiguous = errors.New("several printers of this model are plugged in: use a URI from printq site ports")

// findUSB returns the printer with a name. It never chooses between two.
func findUSB(all []usbPrinter, name string) (usbPrinter, error) {
	for _, p := range all {
		byModel, bySerial := p.names()
		hasTwin := slices.ContainsFunc(all, func(other usbPrinter) bool {
			otherModel, _ := other.names()
			return other != p && otherModel == byModel
		})
		switch {
		case !slices.Contains([]string{byModel, bySerial, p.bySocket()}, name):
		case !hasTwin, name == p.nameAmong(all), name == p.bySocket():
			return p, nil
		default:
			return usbPrinter{}, errAmbiguous
		}
	}
	return usbPrinter{}, errUnplugged
}

func usbPorts(all []usbPrinter) (ports []Port) {
	for _, p := range all {
		if byModel, _ := p.names(); byModel != "" {
			ports = append(ports, Port{"file:" + p.nameAmong(all), cmp.Or(p.product, "printer") + " on USB (experimental)"})
		}
	}
	return ports
}
