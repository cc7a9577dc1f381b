package winport

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"
	"unsafe"

	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/registry"

	"printq/internal/winpath"
)

// Bits of DCB.Flags, from winbase.h.
const (
	dcbBinary  = 1 << 0
	dcbOutCTS  = 1 << 2
	dcbOutDSR  = 1 << 3
	dcbOutXOFF = 1 << 8
)

var flowFlags = map[string]uint32{"none": 0, "xonxoff": dcbOutXOFF, "rtscts": dcbOutCTS}

func openCOM(name string, o Options) (d Driver, baud int, err error) {
	h, err := openHandle(`\\.\` + name[1:])
	if err != nil {
		return nil, 0, err
	}
	h.serial = true
	line := windows.DCB{DCBlength: uint32(unsafe.Sizeof(windows.DCB{}))}
	if err = windows.GetCommState(h.port, &line); err == nil {
		setLine(&line, o)
		// With these timeouts, a read returns at once with what has arrived, and a write never times out.
		timeouts := windows.CommTimeouts{ReadIntervalTimeout: math.MaxUint32}
		err = cmp.Or(windows.SetCommState(h.port, &line), windows.SetCommTimeouts(h.port, &timeouts), windows.PurgeComm(h.port, windows.PURGE_RXCLEAR))
	}
	if err != nil {
		_ = h.Close() // nothing was written
		return nil, 0, fmt.Errorf("set up the port: %w", err)
	}
	return h, int(line.BaudRate), nil
}

// setLine applies the options, and turns off all that would change the data. With 8 data bits, the parity stays as the last
// program has set it.
func setLine(line *windows.DCB, o Options) {
	// After a boot, a port has 1200 baud and 7 bits, whatever Device Manager shows (Microsoft KB 112841). Use the defaults of Linux.
	if line.BaudRate == 0 || line.BaudRate == 1200 && line.ByteSize == 7 {
		line.BaudRate, line.Flags = 9600, dcbOutXOFF
	}
	if line.ByteSize != 8 { // fewer bits would corrupt images and accents
		line.ByteSize = 8
		line.Parity = windows.NOPARITY
		line.StopBits = windows.ONESTOPBIT
	}
	flow, given := flowFlags[o.Flow]
	if !given {
		flow = line.Flags & (dcbOutCTS | dcbOutDSR | dcbOutXOFF)
	}
	line.Flags = dcbBinary | windows.DTR_CONTROL_ENABLE | windows.RTS_CONTROL_ENABLE | flow
	line.BaudRate = cmp.Or(uint32(o.Baud), line.BaudRate)
	line.XonChar = 0x11
	line.XoffChar = 0x13
}

// comPorts returns the ports that serial drivers have registered, with the drivers' own names for them.
func comPorts() (ports []Port, err error) {
	key, err := registry.OpenKey(registry.LOCAL_MACHINE, `HARDWARE\DEVICEMAP\SERIALCOMM`, registry.QUERY_VALUE)
	if errors.Is(err, registry.ErrNotExist) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	defer key.Close()
	devices, err := key.ReadValueNames(0)
	for _, device := range devices {
		if name, _, err := key.GetStringValue(device); err == nil && winpath.Clean(name) != "" {
			ports = append(ports, Port{winpath.ToURI(name), "serial port " + strings.TrimPrefix(device, `\Device\`)})
		}
	}
	return ports, err
}
