package device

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
		{"tray:/t", queue.Fenced, queue.FeedbackUnknown, PromiseExact},
		{"head://h", queue.Fenced, queue.Confirms, PromiseExact},
		{"head://h", queue.Fenced, queue.ReportsState, PromiseRelayed},
		{"HEAD://h", queue.Fenced, queue.FeedbackUnknown, PromiseRelayed},
		{"socket://h", queue.Counted, queue.FeedbackUnknown, PromiseCounted},
		{"ipp://h", queue.WholeJob, queue.FeedbackUnknown, PromiseWholeJob},
		{"socket://h", queue.Blind, queue.Confirms, PromiseConfirmed},
		{"socket://h", queue.Blind, queue.ReportsState, PromiseWatched},
		{"lpd://h/q", queue.Blind, queue.FeedbackUnknown, PromiseSent},
	} {
		got := PromiseAt(&queue.Device{Known: true, Uri: c.uri, Class: uint32(c.class), Feedback: uint32(c.feedback)})
		if got != c.want || got.Sentence() == "" {
			t.Errorf("%+v: got %q: %q", c, got, got.Sentence())
		}
	}
	if got := PromiseAt(&queue.Device{Uri: "tray:/t"}); got != "" {
		t.Errorf("a device that has never answered promises %q", got)
	}
}

func TestCompare(t *testing.T) {
	got := []Promise{"newer", PromiseSent, PromiseConfirmed, PromiseExact, PromiseWatched, PromiseCounted}
	slices.SortFunc(got, ComparePromises)
	if want := []Promise{PromiseExact, PromiseCounted, PromiseConfirmed, PromiseWatched, PromiseSent, "newer"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// A printer that does not confirm loses what it has received when its power fails, and no doubt is raised.
func TestOnlySentPromisesNoPaper(t *testing.T) {
	for _, p := range []Promise{PromiseWatched, PromiseSent} {
		if s := p.Sentence(); strings.Contains(s, "Nothing else is lost") || !strings.Contains(s, "can be lost unnoticed") {
			t.Errorf("%s: %q", p, s)
		}
	}
}
