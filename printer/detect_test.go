package printer

import (
	"errors"
	"fmt"
	"testing"

	"printq/printer/device"
)

// A printer that is switched on between an inquiry and the next operation gets a query before it has been asked for its name.
func TestQueryAfterUnansweredInquiryCounts(t *testing.T) {
	silent := fmt.Errorf("no answer to ~HS: %w", device.ErrUsed)
	for _, c := range []struct {
		name string
		err  error
		want naming
	}{
		{"silent", silent, nameReplaced},
		{"silent at a site", &device.Trouble{Reason: reasonConnecting, Detail: silent.Error()}, nameReplaced},
		{"still off", errors.Join(device.ErrUnreachable, errors.New("connection refused")), named},
		{"in use for another printer", errSameDevice, named},
		{"answers", nil, named},
	} {
		var core Core
		core.noteDetection(&Operation{Kind: DetectPrinter}, Result{})
		core.noteDetection(&Operation{Kind: OpenDevice}, Result{Err: c.err})
		if got := core.detection.naming; got != c.want {
			t.Errorf("%s: the naming is %d, want %d", c.name, got, c.want)
		}
	}
}
