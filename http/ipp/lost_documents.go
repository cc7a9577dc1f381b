package ipp

import (
	"cmp"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"printq/node"
)

// lostAlarmTime is how long a job whose document never came is an alarm.
const lostAlarmTime = time.Hour

// LostDocumentAlarm names the jobs that have recently timed out without their clients' knowledge. It returns "" if there are none.
func LostDocumentAlarm(aborted []*node.JobStatus, now time.Time) string {
	const maxNamed = 10
	var lost []string
	for _, j := range aborted {
		if j.Reason != "document-timed-out" || j.ToldToResend || now.Sub(time.Unix(0, j.Ended)) >= lostAlarmTime {
			continue
		}
		sender := fmt.Sprintf("%q", cmp.Or(j.OwnerName, j.Owner, j.User))
		if address, ok := netip.AddrFromSlice(j.Sender.GetAddress()); ok {
			sender += " at " + address.Unmap().String()
		}
		lost = append(lost, fmt.Sprintf("%d from %s for %s", j.Id, sender, j.Printer))
	}
	if len(lost) == 0 {
		return ""
	}
	if len(lost) > maxNamed {
		lost = append(lost[:maxNamed], "and more")
	}
	return "IPP jobs may not have been stored, and their senders may not know: check the jobs " + strings.Join(lost, ", ") +
		". Their documents did not arrive, so they will not print: send them again, unless their senders already have"
}
