package notify

import (
	"encoding/json"
	"fmt"
	"slices"

	"printq/node/audit"
	"printq/queue"
	"printq/queue/queuepb"
)

// printerEventOf returns the causes of stops after a line, and an event if its printer has a new reason to stop, or none any longer.
func printerEventOf(raw queue.Line, before audit.Stops, s *queuepb.TargetSettings) (audit.Stops, *event, error) {
	var l audit.StopLine
	if err := json.Unmarshal(raw.JSON, &l); err != nil {
		return nil, nil, fmt.Errorf("read line %d of the log: %w", raw.Seq, err)
	}
	l.Printer = before.PrinterOf(&l)
	if !queue.Covers(s, l.Printer) {
		return before, nil, nil
	}
	after, _ := before.After(&l)
	was, now := before.OfPrinter(l.Printer), after.OfPrinter(l.Printer)
	e := &event{Data: data{Seq: raw.Seq, Printer: l.Printer}}
	switch i := slices.IndexFunc(now, func(reason string) bool { return !slices.Contains(was, reason) }); {
	case i >= 0:
		e.Type, e.Data.Reason = "printer.stopped", now[i]
	case len(was) > 0 && len(now) == 0 && l.Type != "printer-removed":
		e.Type, e.Data.Reason = "printer.resumed", was[0]
	default:
		return after, nil, nil
	}
	parsed, err := parse(raw)
	if err != nil {
		return nil, nil, err
	}
	e.id, e.Timestamp = parsed.id("prn"), parsed.Time // the line may also be a job's event
	return after, e, nil
}
