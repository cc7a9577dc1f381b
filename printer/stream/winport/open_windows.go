package winport

import (
	"errors"

	"printq/internal/winpath"
)

func open(name string, o Options) (d Driver, baud int, err error) {
	if winpath.IsUSB(name) {
		d, err = openUSB(name)
		return d, 0, err
	}
	return openCOM(name, o)
}

// List returns the USB printers and COM ports. After an error, the list may be incomplete.
func List() ([]Port, error) {
	printers, errUSB := usbPrinters()
	serial, errCOM := comPorts()
	return append(usbPorts(printers), serial...), errors.Join(errUSB, errCOM)
}
