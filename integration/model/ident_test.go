package model

import (
	"encoding/binary"
	"fmt"
	"reflect"
	"slices"
	"time"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

// An ident identifies a state of the search. Of log indexes, which occur in tokens and attempts, only the order
// matters, and only among those of one tray. So states are equal if they differ only in the distance of their indexes,
// or in the order of two events at two trays.
type ident struct {
	bytes   []byte
	indexes []uint64
	group   uint64 // for the following indexes: a tray's number from 1, or 0
}

// reset empties d and keeps its memory.
func (d *ident) reset(group uint64) *ident {
	d.bytes, d.indexes, d.group = d.bytes[:0], d.indexes[:0], group
	return d
}

func (d *ident) num(n uint64) { d.bytes = binary.AppendUvarint(d.bytes, n) }

func (d *ident) index(i uint64) {
	if i != 0 {
		i |= d.group << 32
	}
	d.indexes = append(d.indexes, i)
}

func (d *ident) text(s string) {
	d.num(uint64(len(s)))
	d.bytes = append(d.bytes, s...)
}

func (d *ident) flag(b bool) {
	if b {
		d.num(1)
	} else {
		d.num(0)
	}
}

func (d *ident) add(e *ident) {
	d.num(uint64(len(e.bytes)))
	d.bytes = append(d.bytes, e.bytes...)
	d.num(uint64(len(e.indexes)))
	d.indexes = append(d.indexes, e.indexes...)
}

// canonical returns the bytes with the indexes replaced by their ranks.
func (d *ident) canonical() []byte {
	sorted := append(make([]uint64, 0, 64), 0)
	sorted = append(sorted, d.indexes...)
	slices.Sort(sorted)
	sorted = slices.Compact(sorted)
	for _, i := range d.indexes {
		rank, _ := slices.BinarySearch(sorted, i)
		d.num(uint64(rank))
	}
	return d.bytes
}

// exact returns the bytes with the indexes unchanged.
func (d *ident) exact() string {
	b := slices.Clone(d.bytes)
	for _, i := range d.indexes {
		b = binary.AppendUvarint(b, i)
	}
	return string(b)
}

// unnamed are fields that are not part of an ident: they change only waiting times, counters and texts. In the search
// every wait is over at once, and operations are compared by their content.
var unnamed = []string{
	"random", "retry", "returns", "reclaim", "trouble", "stats", "sequence", "leadership", "flow", "outdated", "ID", "tries", "again",
	"URI", "Printer", "Cluster", "Identity", "Reason", "values", "Detail", "Name", "User", "Format", "Bytes",
	"SHA256", "Document", "Ext", "Size", "Body", "About", "Formats", "Capabilities", "Options", "progress", "waits", "draws", "stop", "abort", "extend", "pass",
	"Drawing", "Layout", "layout", "ranges", "Warnings", "content", "inspection", "takeover", "Watcher", "Unwatched", "Uptime",
	// The search has no watchdog, and its devices neither cut receipts nor discard labels.
	"watchdog", "Torn", "TornBytes", "LabelBytes", "TornFormat", "AwaitsRestart", "inherits", "discards", "discard", "Discard", "Holding", "Force", "Hold", "CalledOff", "Address", "Unfinished",
	"foundOff", "Reprints", // none is a laser without a counter
}

// The core uses only the constant fields of an operation's Work.
var operationType = reflect.TypeFor[printer.Operation]()

var ordinals = []string{"Attempt", "attempt", "Closing", "unclear", "expired", "waits", "offered", "missed", "Unwanted"}

type field struct {
	number  int
	ordinal bool
	pointer bool // only whether it is nil, which attempt it has, and whether it can be planned
}

// An encoder caches the fields of the types that it has seen. The fields of Core are not exported, but are only read.
type encoder map[reflect.Type][]field

func (e encoder) fields(t reflect.Type) []field {
	if known, ok := e[t]; ok {
		return known
	}
	var list []field
	for i := range t.NumField() {
		f := t.Field(i)
		ordinal := f.Type.Kind() == reflect.Uint64 && slices.Contains(ordinals, f.Name)
		if slices.Contains(unnamed, f.Name) && !ordinal {
			continue
		}
		list = append(list, field{i, ordinal, t == operationType && f.Name == "Work"})
	}
	e[t] = list
	return list
}

var (
	commandType = reflect.TypeFor[*queuepb.Command]()
	tokenType   = reflect.TypeFor[queue.Token]()
	timeType    = reflect.TypeFor[time.Time]()
)

func (e encoder) value(d *ident, v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		d.flag(!v.IsNil())
		switch {
		case v.IsNil():
		case v.Type() == commandType:
			command(d, (*queuepb.Command)(v.UnsafePointer()))
		default:
			e.value(d, v.Elem())
		}
	case reflect.Struct:
		e.record(d, v)
	case reflect.Array, reflect.Slice:
		d.num(uint64(v.Len()))
		for i := range v.Len() {
			e.value(d, v.Index(i))
		}
	case reflect.Uint64, reflect.Uint32, reflect.Uint8:
		d.num(v.Uint())
	case reflect.Int, reflect.Int64:
		d.num(uint64(v.Int()))
	case reflect.Bool:
		d.flag(v.Bool())
	case reflect.String:
		d.text(v.String())
	case reflect.Interface: // an error
		if d.flag(v.IsNil()); !v.IsNil() {
			d.text(v.Elem().Type().String())
			e.value(d, v.Elem())
		}
	case reflect.Func, reflect.Chan: // the labels of a unit, which are always one, or a wait for the log
		d.flag(v.IsNil())
	default:
		panic("model: cannot tell apart: " + v.Type().String())
	}
}

func (e encoder) record(d *ident, v reflect.Value) {
	switch v.Type() {
	case timeType:
		return
	case tokenType:
		d.num(v.Field(0).Uint())
		d.index(v.Field(1).Uint())
		return
	}
	for _, f := range e.fields(v.Type()) {
		switch x := v.Field(f.number); {
		case f.ordinal:
			d.index(x.Uint())
		case f.pointer:
			d.flag(x.IsNil())
			if !x.IsNil() {
				d.index(x.Elem().FieldByName("Attempt").Uint())
				d.flag(x.Elem().FieldByName("CanPlan").Bool())
			}
		default:
			e.value(d, x)
		}
	}
}

// command adds a decision. Facts are never under way: a client's request commits at once.
func command(d *ident, c *queuepb.Command) {
	d.num(c.Term)
	token := func(kind uint64, t *queuepb.Token, attempt uint64) {
		d.num(kind)
		d.num(t.GetTerm())
		d.index(t.GetIndex())
		d.index(attempt)
	}
	switch b := c.Body.(type) {
	case *queuepb.Command_Claim:
		s := b.Claim.Stale
		token(1, s.GetToken(), 0)
		token(1, s.GetSeen(), 0)
		d.text(s.GetEpoch())
	case *queuepb.Command_Resume:
		m := b.Resume.Mark
		token(2, b.Resume.Token, m.GetAttempt())
		d.num(uint64(m.GetCopy()))
		d.num(uint64(m.GetPage()))
		d.flag(m.GetClosed())
		d.flag(m.GetUnclear())
		d.num(uint64(m.GetFurther()))
		d.num(uint64(len(m.GetRecent())))
		for _, j := range m.GetRecent() {
			d.index(j.Attempt)
			d.flag(j.Out)
		}
		d.text(b.Resume.Epoch)
		resumed(d, b.Resume)
	case *queuepb.Command_Printed:
		token(3, b.Printed.Token, b.Printed.Attempt)
		d.num(uint64(b.Printed.Units))
		d.num(uint64(b.Printed.Sent))
		d.num(uint64(b.Printed.Room))
	case *queuepb.Command_Done:
		token(4, b.Done.Token, b.Done.Attempt)
		d.num(uint64(b.Done.Units))
		d.flag(b.Done.Stopped)
		d.flag(b.Done.Unclear)
		d.num(uint64(b.Done.Further))
		d.text(b.Done.Failure)
	case *queuepb.Command_Intent:
		token(7, b.Intent.Token, b.Intent.Attempt)
		for _, n := range []uint32{b.Intent.Units, b.Intent.Base, b.Intent.Pages} {
			d.num(uint64(n))
		}
		d.flag(b.Intent.Counts)
		d.flag(b.Intent.Follows)
		d.text(b.Intent.Batch.GetBootId())
		d.num(b.Intent.Counter)
	case *queuepb.Command_Remote:
		token(8, b.Remote.Token, b.Remote.Attempt)
		d.text(b.Remote.Id)
		d.num(uint64(b.Remote.Last))
	case *queuepb.Command_Doubtful:
		token(9, b.Doubtful.Token, b.Doubtful.Attempt)
		d.num(uint64(b.Doubtful.Units))
	case *queuepb.Command_Yield:
		token(10, b.Yield.Token, b.Yield.Attempt)
	case *queuepb.Command_Plan:
		token(11, b.Plan.Token, b.Plan.Attempt)
		d.num(uint64(b.Plan.Pages))
	case *queuepb.Command_Closed:
		token(5, b.Closed.Token, b.Closed.Attempt)
	case *queuepb.Command_Report:
		d.num(6) // its proposal is dropped
	default:
		panic(fmt.Sprintf("model: cannot tell apart: %v", c))
	}
}

// resumed adds the answer of a device without a fence, what is known from the previous claim, and the answer to a Recall.
func resumed(d *ident, r *queuepb.Resume) {
	d.num(uint64(r.Class))
	d.flag(r.Counts)
	d.num(r.Counter)
	d.num(r.Before.GetTerm())
	d.index(r.Before.GetIndex())
	d.num(uint64(r.Units))
	d.num(uint64(r.Sent))
	d.flag(r.Clear)
	d.flag(r.MayHaveRestarted)
	d.flag(r.AllTraces)
	d.num(uint64(len(r.Traces)))
	for _, t := range r.Traces {
		nameTrace(d, device.Trace{Job: t.Job, Attempt: t.Attempt, Copy: int(t.Copy), Page: int(t.Page), Whole: t.Whole, Sides: int(t.Sides)})
	}
}
