package zpl

import (
	"fmt"
	"strconv"
	"time"
)

// This file has the Set/Get/Do commands that read a Zebra printer's variables, and reads their answers ("ZPL II
// Programming Guide", SGD Printer Commands).
//
// A command must not be sent inside a label format, and the guide asks that the two be sent separately. The printer
// answers on arrival, not after printing. An answer does not name its variable, so ask one question at a time.

// The variables that printq reads.
const (
	// LabelCount is the number of labels that the printer has ever printed, without feeds and calibration.
	LabelCount = "odometer.total_label_count"
	// Address is the printer's current IP address.
	Address = "ip.addr"
	// Uptime is for how long the printer has been on.
	Uptime = "device.uptime"
	// BootID is the variable that CreateBootID makes. The printer forgets it when it loses power.
	BootID = "device.user_vars." + bootName
	// Due is the variable that CreateDue makes. It is volatile, too.
	Due = "device.user_vars." + dueName
	// Speed is the print speed in inches per second, such as "4.0".
	Speed = "media.speed"
	// OwnSpeed is the volatile variable that SaveSpeed makes.
	OwnSpeed = "device.user_vars." + speedName

	bootName  = "printq_boot"
	dueName   = "printq_due"
	speedName = "printq_speed"
)

// UnknownValue is the answer for a variable that the printer does not have.
const UnknownValue = "?"

// maxValue is the length of the longest answer that a ValueScanner reports.
const maxValue = 64

// AfterFormat goes between a label format and a command in the same write, so that the command begins a line.
const AfterFormat = "\r\n"

// GetVar returns the command that asks for a variable.
func GetVar(name string) string { return `! U1 getvar "` + name + "\"\r\n" }

// CreateBootID returns the command that creates BootID with a value of at most maxValue letters and digits. It has no
// answer, and no effect if the variable exists.
func CreateBootID(value string) string {
	return fmt.Sprintf("! U1 setvar \"device.user_vars.create\" \"%s:STRING:0-%d:%s\"\r\n", bootName, maxValue, value)
}

// CreateDue is the command that creates Due. It has no answer, and no effect if the variable exists.
const CreateDue = `! U1 setvar "device.user_vars.create" "` + dueName + ":STRING:0-20:none\"\r\n"

// SetDue returns the command that stores a label count in Due. It has no answer.
func SetDue(count uint64) string { return fmt.Sprintf("! U1 setvar %q \"%d\"\r\n", Due, count) }

// Suspect follows the count in Due if one of the labels may have been canceled at the printer.
const Suspect = "c"

// SetSuspectDue is like SetDue, but adds Suspect.
func SetSuspectDue(count uint64) string {
	return fmt.Sprintf("! U1 setvar %q \"%d%s\"\r\n", Due, count, Suspect)
}

// SaveSpeed returns the commands that store a value of Speed in OwnSpeed. They have no answer.
func SaveSpeed(speed string) string {
	return set("device.user_vars.create", speedName+":STRING:0-20:none") + set(OwnSpeed, speed)
}

// RestoreSpeed returns the commands that set Speed and clear OwnSpeed. They have no answer.
func RestoreSpeed(speed string) string { return set(Speed, speed) + set(OwnSpeed, "none") }

func set(name, value string) string { return fmt.Sprintf("! U1 setvar %q %q\r\n", name, value) }

// ParseCount parses the value of LabelCount.
func ParseCount(value string) (count uint64, ok bool) {
	count, err := strconv.ParseUint(value, 10, 63)
	return count, err == nil
}

// ParseUptime parses the value of Uptime, such as "00 days 02 hours 45 mins 30 secs".
func ParseUptime(value string) (uptime time.Duration, ok bool) {
	var days uint16
	var hours, minutes, seconds uint8
	if _, err := fmt.Sscanf(value, "%d days %d hours %d mins %d secs", &days, &hours, &minutes, &seconds); err != nil {
		return 0, false
	}
	return (time.Duration(days)*24+time.Duration(hours))*time.Hour + time.Duration(minutes)*time.Minute + time.Duration(seconds)*time.Second, true
}

// A ValueScanner finds answers in the bytes that a printer sends. An answer is printable ASCII between double quotes, with or
// without a line end, or UnknownValue on a line of its own. The ValueScanner skips everything else, including the answers to ~HS and
// ~HQES.
type ValueScanner struct {
	// Found is called with each answer, without its quotes.
	Found func(value string)

	quoted bool
	value  []byte // cut off after maxValue+1 bytes
}

// Write never fails.
func (s *ValueScanner) Write(p []byte) (int, error) {
	for _, b := range p {
		switch {
		case b == '"':
			if s.quoted && len(s.value) <= maxValue {
				s.Found(string(s.value))
			}
			s.quoted, s.value = !s.quoted, s.value[:0]
		case b < ' ' || b > '~':
			if !s.quoted && string(s.value) == UnknownValue {
				s.Found(UnknownValue)
			}
			s.quoted, s.value = false, s.value[:0]
		case len(s.value) <= maxValue:
			s.value = append(s.value, b)
		}
	}
	return len(p), nil
}
