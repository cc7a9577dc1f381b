package queue

import (
	"cmp"
	"strings"

	"printq/internal/winpath"
)

const (
	noAnswer   = "does not answer"
	needsAdmin = "needs an administrator"
	checkPower = "check its power and cable"
	checkPanel = "look at its display or lights"
)

// troubles maps the common reasons why a device cannot print (RFC 8011 section 5.4.12) to a description and a remedy. A test checks
// that the console uses the same words. Only RestartNeeded asks the user to turn the printer off, because that loses the pages in the
// printer's memory.
var troubles = map[string]struct{ words, cure string }{
	Offline:                 {noAnswer, checkPower},
	"shutdown":              {noAnswer, checkPower},
	"timed-out":             {noAnswer, "check its paper, power and cable"},
	"media-empty":           {"out of paper", "load paper"},
	"media-needed":          {"needs other paper", "load the paper that it asks for"},
	"media-jam":             {"paper jam", "clear the jam"},
	"cover-open":            {"a cover is open", "close the cover"},
	"interlock-open":        {"a cover is open", "close the cover"},
	"door-open":             {"a door is open", "close the door"},
	"input-tray-missing":    {"a paper tray is open", "close the tray"},
	"output-tray-missing":   {"the tray is missing", "put the tray back"},
	"output-area-full":      {"output needs to be removed", "take what it has printed"},
	"toner-empty":           {"out of toner", "replace the toner"},
	"marker-supply-empty":   {"out of ink or ribbon", "replace the ink or ribbon"},
	"marker-supply-missing": {"the cartridge is missing", "put in a cartridge"},
	"marker-waste-full":     {"the waste container is full", "replace the waste container"},
	"paused":                {"paused at the printer", "press its pause button"},
	"offline":               {"set to offline", "press its online button"},
	RestartNeeded:           {"needs a restart", "let it finish printing, turn it off and on, and confirm the restart"},
	reasonStalled:           {"makes no progress", checkPanel},
	WaitsForSite:            {words: "its site is not connected"},
	Restored:                {words: needsAdmin},
	HistoryLost:             {words: needsAdmin},
	"identity-changed":      {words: needsAdmin},
}

// Trouble returns a short description of a reason why a device cannot print. It is empty for a notice, and for an uncommon reason.
func Trouble(reason string) string { return troubles[strings.TrimSuffix(reason, "-error")].words }

// Cure returns what to do at a printer whose device reports the given reason and detail. The detail may be empty. The result is empty
// for a notice, and for a reason that has no general remedy because the cause is only in the detail.
func Cure(reason, detail string) string {
	trouble, usual := troubles[strings.TrimSuffix(reason, "-error")]
	switch needed, loaded := rollsIn(reason, detail); {
	case loaded != "":
		return "replace the " + loaded + " with " + needed
	case !Blocking(reason), reason == "other", reason == Reserved, reason == waitsForMember, reason == Offline && detail != "" && PlainDetail(detail) != noAnswer:
		return ""
	case usual:
		return trouble.cure
	}
	return checkPanel
}

// rollsIn extracts the needed and the loaded roll from the detail of a Brother QL that has the wrong roll. The remedy must name the
// rolls, because that printer has no display to ask for one.
func rollsIn(reason, detail string) (needed, loaded string) {
	if rolls, ok := strings.CutPrefix(detail, "the job needs "); ok && reason == "media-needed" {
		needed, loaded, _ = strings.Cut(rolls, ", but the printer has ")
	}
	return needed, loaded
}

// PlainDetail rewords the detail of an [Offline] device. A network error becomes "does not answer", and any advice after it stays.
// Other details are returned unchanged, because the device may only be busy.
func PlainDetail(detail string) string {
	first, _, _ := strings.Cut(detail, ". ")
	for _, operation := range []string{"dial tcp", "read tcp", "write tcp"} {
		if strings.Contains(first, operation) {
			return noAnswer + detail[len(first):]
		}
	}
	return detail
}

func (d *device) stopSentence() string {
	sentence, _ := d.advise("device " + d.Uri + " is stopped")
	return sentence
}

// advise completes a sentence that begins with cause. It appends what the device has reported and, if the device is down, the next
// step. It also returns the next step separately.
func (d *device) advise(cause string) (sentence, next string) {
	sentence, next = cause+d.reported(), d.nextStep()
	if !strings.Contains(sentence, next) {
		sentence += "; " + next
	}
	return sentence, next
}

// nextStep returns what a person should do to make the device print again. It is empty unless the device is down.
func (d *device) nextStep() string {
	switch {
	case !d.down():
		return ""
	case d.Stopped:
		return d.stoppedStep()
	case d.away() && d.site != nil && d.site.Joined != 0 && d.site.Cloned == 0: // for other site problems, siteSentence has the remedy
		return "run printq site show " + d.address.site + ", or check the site's computer and its line"
	case d.Reason == RestartNeeded && len(d.printer.devices) == 1 && d.AwaitsRestart != 0:
		return RestartStep(d.printer.Name, d.AwaitsRestart)
	case d.Reason == RestartNeeded:
		return "see which device to restart: printq printer show " + d.printer.Name
	}
	return cmp.Or(Cure(d.newestTrouble()), "see printq printer show "+d.printer.Name)
}

// newestTrouble returns the polled reason if a poll has found that the device cannot print, and otherwise the result of d.trouble.
func (d *device) newestTrouble() (reason, why string) {
	if polled := d.polledReason(); Blocking(polled) {
		return polled, ""
	}
	return d.trouble()
}

func (d *device) reported() string {
	reason, why := d.newestTrouble()
	switch words := Trouble(reason); {
	case reason == "":
		return ""
	case reason == Offline:
		return ": " + cmp.Or(PlainDetail(why), words)
	case why == "" && words == "":
		return ": " + reason
	case why == "":
		why = words
	case !strings.Contains(why, words) && !d.Stopped && reason != WaitsForSite && reason != reasonStalled: // why holds the printer's own text
		return ": " + words + ": " + why + " (" + reason + ")"
	}
	return ": " + why + " (" + reason + ")"
}

// trouble returns the reason that the driver has reported, and its explanation. If the device's site is unavailable, it returns
// WaitsForSite and a sentence about the site instead, unless the device is stopped.
func (d *device) trouble() (reason, why string) {
	if d.away() && !d.Stopped {
		return WaitsForSite, d.siteSentence()
	}
	if d.stalledAtAgent() {
		return reasonStalled, d.Detail
	}
	return d.ownTrouble()
}

// explanation returns the detail that the driver has reported, which may be empty. For a stopped device, it returns a sentence that
// explains why the device is stopped, and what to do.
func (d *device) explanation() string {
	if !d.Stopped {
		return d.Detail
	}
	return Sentence(d.Reason, d.ReasonValues) + "; " + d.stoppedStep()
}

// stoppedStep returns what to do about a stopped device. That is usually to run "printq printer adopt", but that command does not help
// if another device has the same Windows port.
func (d *device) stoppedStep() string {
	switch {
	case d.Reason != "identity-in-use", d.address.site == "", winpath.OfURI(d.Uri) == "":
		return d.printer.adoptStep(d.Reason)
	case len(d.printer.devices) > 1:
		return "a port can be used only once, so list only the other devices: printq printer edit " + d.printer.Name + " --device URI"
	}
	return "a port can have only one printer, so move or cancel this printer's jobs, and run printq printer rm " + d.printer.Name
}

// adoptStep returns the advice to run "printq printer adopt", which lets a printer that has stopped for the given reason print again.
func (p *printer) adoptStep(reason string) string {
	if reason == HistoryLost {
		return "compare the jobs that wait with its paper, and cancel those that are printed; then run " + runAdopt + p.Name
	}
	return "to accept it as it is, run " + runAdopt + p.Name
}
