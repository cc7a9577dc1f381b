package queue

import "fmt"

func (d *device) stopSentence() string {
	return fmt.Sprintf("device %s is stopped%s", d.Uri, d.reported())
}

func (d *device) reported() string {
	reason, why := d.trouble()
	if polled := d.polledReason(); Blocking(polled) {
		reason, why = polled, ""
	}
	switch {
	case reason == "":
		return ""
	case why == "":
		return ": " + reason
	}
	return ": " + why + " (" + reason + ")"
}

// trouble returns what the device has reported, unless its site is away.
func (d *device) trouble() (reason, why string) {
	if d.away() && !d.Stopped {
		return WaitsForSite, d.siteSentence()
	}
	return d.ownTrouble()
}

// explanation returns the reason of the device in words, and for a stopped device what to do. It is empty if the device
// gave none.
func (d *device) explanation() string {
	remedy := "to accept it as it is,"
	switch {
	case !d.Stopped:
		return d.Detail
	case d.Reason == HistoryLost:
		remedy = "compare the jobs that wait with its paper, and cancel those that are printed; then"
	}
	return fmt.Sprintf("%s; %s run "+runAdopt+"%s", Sentence(d.Reason, d.ReasonValues), remedy, d.printer.Name)
}
