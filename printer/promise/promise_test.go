package promise

import (
	"slices"
	"strings"
	"testing"

	"printq/queue"
)

func TestAt(t *testing.T) {
	for _, c := range []struct {
		uri      string
		class    queue.Class
		feedback queue.Feedback
		want     Promise
	}{
		{"tray:/t", queue.Fenced, queue.FeedbackUnknown, Exact},
		{"head://h", queue.Fenced, queue.Confirms, Exact},
		{"head://h", queue.Fenced, queue.ReportsState, Relayed},
		{"HEAD://h", queue.Fenced, queue.FeedbackUnknown, Relayed},
		{"socket://h", queue.Counted, queue.FeedbackUnknown, Counted},
		{"ipp://h", queue.WholeJob, queue.FeedbackUnknown, WholeJob},
		{"socket://h", queue.Blind, queue.Confirms, Confirmed},
		{"socket://h", queue.Blind, queue.ReportsState, Watched},
		{"lpd://h/q", queue.Blind, queue.FeedbackUnknown, Sent},
	} {
		got := At(&queue.Device{Known: true, Uri: c.uri, Class: uint32(c.class), Feedback: uint32(c.feedback)})
		if got != c.want || got.Sentence() == "" {
			t.Errorf("%+v: got %q: %q", c, got, got.Sentence())
		}
	}
	if got := At(&queue.Device{Uri: "tray:/t"}); got != "" {
		t.Errorf("a device that has never answered promises %q", got)
	}
}

func TestCompare(t *testing.T) {
	got := []Promise{"newer", Sent, Confirmed, Exact, Watched, Counted}
	slices.SortFunc(got, Compare)
	if want := []Promise{Exact, Counted, Confirmed, Watched, Sent, "newer"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// A printer that does not confirm loses what it has received when its power fails, and no doubt is raised.
func TestOnlySentPromisesNoPaper(t *testing.T) {
	for _, p := range []Promise{Watched, Sent} {
		if s := p.Sentence(); strings.Contains(s, "Nothing else is lost") || !strings.Contains(s, "can be lost unnoticed") {
			t.Errorf("%s: %q", p, s)
		}
	}
}
