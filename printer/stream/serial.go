package stream

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
)

// A serialLine has the options of a serial port. A zero field leaves the port's setting as it is.
type serialLine struct {
	baud int
	flow flowControl
}

type flowControl string

const (
	flowNone     flowControl = "none"
	flowSoftware flowControl = "xonxoff"
	flowHardware flowControl = "rtscts"
)

var baudRates = []int{1200, 2400, 4800, 9600, 19200, 38400, 57600, 115200, 230400}

var errNotSerial = errors.New("it is not a serial port: remove baud and flow")

// takeSerialLine parses the options of a serial port and removes them.
func takeSerialLine(options url.Values) (l serialLine, err error) {
	if value := options.Get("baud"); options.Has("baud") {
		if l.baud, err = strconv.Atoi(value); err != nil || !slices.Contains(baudRates, l.baud) {
			return l, fmt.Errorf("baud=%s: must be one of %v", value, baudRates)
		}
	}
	if value := options.Get("flow"); options.Has("flow") {
		if l.flow, err = choose(value, map[string]flowControl{"none": flowNone, "xonxoff": flowSoftware, "rtscts": flowHardware}); err != nil {
			return l, fmt.Errorf("flow=%s: %w", value, err)
		}
	}
	options.Del("baud")
	options.Del("flow")
	return l, nil
}

// given reports whether any option is set.
func (l serialLine) given() bool { return l != serialLine{} }
