package intake

import (
	"regexp"
	"slices"
	"strings"

	"printq/printer/document"
	"printq/queue"
)

// ErrPIN refuses a job that is to wait at the printer until its sender enters a PIN. printq cannot ask a device for that, and
// would otherwise print the pages where anyone can take them. It is a queue.ErrInvalid.
var ErrPIN error = refusal{queue.ErrInvalid, "printq cannot keep a job for a PIN, so it is not printed: sign in, and send it without one " +
	"to a printer that has release at the printer (--hold-for-release 8h)"}

// pinOptions are IPP's attributes for a PIN (PWG 5100.11), and the options of Canon, HP, Konica Minolta, Lexmark, Ricoh and Sharp.
var pinOptions = regexp.MustCompile(`^(?i:job-release-action|HPPinPrnt|PnH|JobPassword|LockedPrintPassword|JCLRetentionPassword|CNSecuredPrint|UseSecure|KMSecPass)$`)

// pinChoices match NAME=VALUE of the options that choose a kind of job, such as Brother's BRJobHold=Private, with any vendor's prefix.
var pinChoices = regexp.MustCompile(`^(?i:\w*(JobType|JobHold|JobExecMode|OutputMethod)=(Secure|Private|Locked))`)

// AsksForPIN reports whether an option that is not printq's asks for a PIN, or for another release at the device.
func AsksForPIN(name, typed string) bool {
	return strings.EqualFold(name, "job-password") && typed != "" || pinOptions.MatchString(name) && !IsOff(typed) ||
		pinChoices.MatchString(name+"="+typed)
}

// IsOff reports whether a value says that an option is not wanted.
func IsOff(typed string) bool {
	return slices.Contains([]string{"", "none", "off", "no", "false"}, strings.ToLower(typed))
}

// pjlAsksForPIN reports whether a PJL header has a PIN, or stores the job instead of printing it. Drivers also send a HOLDKEY,
// 0000 by default, with jobs that are not held.
func pjlAsksForPIN(settings []document.Setting) bool {
	var hold, key string
	for _, s := range settings {
		switch {
		case s.Name == "HOLD":
			hold = s.Value
		case s.Name == "HOLDKEY":
			key = s.Value
		case (strings.HasPrefix(s.Name, "JOBPASSWORD") || s.Name == "LOCKEDPRINT") && !IsOff(s.Value): // Ricoh
			return true
		}
	}
	return hold == "STORE" || hold != "OFF" && key != "" && (hold != "" || key != "0000")
}
