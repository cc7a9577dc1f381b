package ticket

import (
	"slices"
	"unicode"

	"printq/internal/texts"
	"printq/queue"
	"printq/queue/queuepb"
)

// A Warning says that a job may not come out as its sender expects.
type Warning = queue.Warning

// The codes of warnings about options. Those about a document begin with Content if they depend on the device, and with Flaw
// if they are found when it is received.
const (
	// Ignored: the option was left out when the job was accepted.
	Ignored = "option-ignored"
	// Unsupported: the job has the option, but its device does not carry it out. Another device might.
	Unsupported = "option-unsupported"
	// Overridden: the printer is told the option, but the document has a command of its own for it.
	Overridden = "option-overridden"
	Content    = "content-"
	Flaw       = "document-"
)

// Record returns warnings for a command: each once, and within the queue's limits.
func Record(warnings []Warning) (list []*queuepb.Warning) {
	clean := func(s string) string {
		return texts.Remove(texts.Clip(s, queue.MaxText), unicode.IsControl) // warnings quote senders, and are shown in terminals
	}
	for i, w := range warnings {
		if len(list) < queue.MaxWarnings && !slices.Contains(warnings[:i], w) {
			list = append(list, &queuepb.Warning{Option: clean(w.Option), Code: w.Code, Message: clean(w.Message)})
		}
	}
	return list
}
