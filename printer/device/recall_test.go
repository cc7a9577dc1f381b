package device

import (
	"slices"
	"testing"

	"printq/queue"
)

func TestRecaller(t *testing.T) {
	page := Trace{Job: 2, Attempt: 7, Copy: 1, Page: 1}
	last := Trace{Job: 2, Attempt: 7, Copy: 1, Page: 2, Whole: true}
	vague := Trace{Job: 2, Attempt: 7}
	type epoch struct {
		name, cluster string
		units         []Trace
	}
	for _, c := range []struct {
		name   string
		epochs []epoch
		want   []Trace
	}{
		{"the last unit", []epoch{{"e", "c", []Trace{page, last}}}, []Trace{last}},
		{"whole, and begun again", []epoch{{"e", "c", []Trace{last, page}}}, []Trace{last}},
		{"not asked about", []epoch{{"e", "c", []Trace{{Job: 2, Attempt: 4}, {Job: 4, Attempt: 7}}}}, nil},
		{"an earlier epoch", []epoch{{"d", "c", []Trace{last}}, {"e", "c", nil}}, nil},
		{"a later epoch", []epoch{{"e", "c", []Trace{page}}, {"f", "c", []Trace{last}}}, []Trace{vague}},
		{"a later cluster", []epoch{{"e", "c", nil}, {"f", "c2", []Trace{last}}}, []Trace{vague}},
		{"the epoch is gone", []epoch{{"f", "c", []Trace{last}}}, []Trace{vague}},
	} {
		r := NewRecaller(queue.Recall{Cluster: "c", Epoch: "e", Attempt: 5, Job: 3})
		for _, e := range c.epochs {
			r.Begin(e.name, e.cluster)
			for _, u := range e.units {
				r.Add(u)
			}
		}
		if got, all := r.Traces(); !slices.Equal(got, c.want) || !all {
			t.Errorf("%s: %+v, all %v; want %+v", c.name, got, all, c.want)
		}
	}
}

func TestRecallerIsBounded(t *testing.T) {
	r := NewRecaller(queue.Recall{Cluster: "c", Job: queue.MaxTraces + 1})
	r.Begin("e", "c")
	for job := range uint64(queue.MaxTraces + 1) {
		r.Add(Trace{Job: job + 1, Whole: true})
	}
	if got, all := r.Traces(); len(got) != queue.MaxTraces || all || !got[0].Whole {
		t.Errorf("%d traces, all %v, the first is %+v", len(got), all, got[0])
	}
}
