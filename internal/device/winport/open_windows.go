package winport

import (
	"errors"

	"printq/internal/device/winpath"
)

func open(name string, o Options) (*Conn, error) {
	if winpath.IsUSB(name) {
		return openUSB(name, o)
	}
	return openCOM(name, o)
}

// List returns the USB printers and COM ports. After an error, the list may be incomplete.
func List() ([]Port, error) {
	printers, errUSB := usbPrinters()
	serial, errCOM := comPorts()
	return append(usbPorts(printers), serial...), errors.Join(errUSB, errCOM)
}
