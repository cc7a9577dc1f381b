package printer

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/profile"
	"printq/printer/uri/field"
	"printq/queue"
)

// A printer that is switched on between an inquiry and the next operation gets a query before it has been asked for its name.
func TestQueryAfterUnansweredInquiryCounts(t *testing.T) {
	silent := fmt.Errorf("it %w ~HS: %w", device.ErrSilent, device.ErrUsed)
	for _, c := range []struct {
		name string
		err  error
		want naming
	}{
		{"silent", silent, nameReplaced},
		{"silent at a site", &device.Trouble{Reason: reasonConnecting, Silent: true}, nameReplaced},
		{"busy", fmt.Errorf("%w: it is printing", device.ErrUsed), named},
		{"still off", errors.Join(device.ErrUnreachable, errors.New("connection refused")), named},
		{"in use for another printer", errSameDevice, named},
		{"answers", nil, named},
	} {
		var core Core
		core.noteDetection(time.Now(), &Operation{Kind: DetectPrinter}, Result{})
		core.noteDetection(time.Now(), &Operation{Kind: OpenDevice}, Result{Err: c.err})
		if got := core.detection.naming; got != c.want {
			t.Errorf("%s: the naming is %d, want %d", c.name, got, c.want)
		}
	}
}

func TestPollAfterUnansweredInquiryCounts(t *testing.T) {
	const zebra, laser = "socket://printer.example?speaks=zpl&status=zpl", "socket://printer.example?pjl=on"
	for _, c := range []struct {
		uri, reason string
		polls       int
		want        naming
	}{
		{zebra, reasonTimedOut, 1, nameReplaced},
		{zebra, queue.Offline, 1, named},
		{zebra, "media-empty", 1, named},
		{laser, reasonTimedOut, 1, named}, // its poll sends no query
		{zebra, reasonTimedOut, 2, named}, // the first poll has found it ready
	} {
		var core Core
		core.drive.URI = c.uri
		core.noteDetection(time.Now(), &Operation{Kind: DetectPrinter}, Result{})
		for range c.polls - 1 {
			core.asksBeforePoll(time.Now())
			core.notePoll(time.Now(), new(queue.Condition))
		}
		core.asksBeforePoll(time.Now())
		core.notePoll(time.Now(), &queue.Condition{Reasons: []string{c.reason}})
		if got := core.detection.naming; got != c.want {
			t.Errorf("%+v: the naming is %d", c, got)
		}
	}
}

// Release 0.16 wrote a Zebra's resolution into its URI. Without SNMP, only the printer's first answer shows that it is a Zebra.
func TestInheritedZebraIsExaminedAtItsFirstAnswer(t *testing.T) {
	const given = "socket://p.example?status=zpl&dpi=203"
	learned := field.LearnedResolution(203)
	core := Core{drive: queue.Drive{Given: given, Detection: profile.Settle(given, nil, profile.Finding{Inherited: true})}}
	if !core.knowsBetter(learned) {
		t.Error("the printer is not examined, so it never gains its counter")
	}
	core.drive.Detection = profile.Settle(given, core.drive.Detection, profile.Finding{Learned: learned})
	if core.knowsBetter(learned) {
		t.Error("the printer is examined again")
	}
}
