package queue

import (
	"slices"
	"strings"

	"printq/queue/queuepb"
)

// OptionLimit returns how many options a job of an [Edition] may have.
func OptionLimit(edition uint32) int {
	if edition >= DrawerEdition {
		return 2 * maxOptions
	}
	return maxOptions
}

// checkOptions validates a job's options. It also validates a printer's offers and defaults, which have the same form.
func checkOptions(options []*queuepb.Option, edition uint32) error {
	if limit := OptionLimit(edition); len(options) > limit {
		return refuse("too-many", "options", limit, len(options))
	}
	for i, o := range options {
		if o.GetName() == "" || len(o.GetName()) > MaxText || len(o.GetValue()) > MaxText {
			return refuse("option", o.GetName(), MaxText)
		}
		if i > 0 && o.GetName() <= options[i-1].GetName() {
			return refuse("options-unsorted")
		}
	}
	return nil
}

// mergeOptions returns a copy of the first list, in which the options of the second list are added or replaced. An empty value removes
// an option. Both lists are sorted by name.
func mergeOptions(list, with []*queuepb.Option) []*queuepb.Option {
	merged := slices.Clone(list)
	for _, o := range with {
		i, there := slices.BinarySearchFunc(merged, o.Name, func(x *queuepb.Option, name string) int { return strings.Compare(x.Name, name) })
		if there {
			merged = slices.Delete(merged, i, i+1)
		}
		if o.Value != "" {
			merged = slices.Insert(merged, i, o)
		}
	}
	return merged
}

// ReportedOptions returns the options to display for a job: those that it prints with, and the moot ones. A moot option is one that
// the sender asked for, but that has no effect on this document at this printer.
func ReportedOptions(j *Job) []*queuepb.Option {
	if len(j.Moot) == 0 {
		return j.Options
	}
	return mergeOptions(j.Moot, j.Options)
}

// dropMoot forgets the moot options that a change replaces or removes, and reports whether there were any.
func (j *job) dropMoot(changes []*queuepb.Option) bool {
	had := len(j.Moot)
	j.Moot = slices.DeleteFunc(slices.Clone(j.Moot), func(o *queuepb.Option) bool {
		return slices.ContainsFunc(changes, func(c *queuepb.Option) bool { return c.Name == o.Name })
	})
	return len(j.Moot) < had
}

func equalOptions(a, b []*queuepb.Option) bool {
	return slices.EqualFunc(a, b, func(x, y *queuepb.Option) bool { return x.GetName() == y.GetName() && x.GetValue() == y.GetValue() })
}

// OptionValue returns the value of an option; empty if it is not set.
func OptionValue(options []*queuepb.Option, name string) string {
	for _, o := range options {
		if o.Name == name {
			return o.Value
		}
	}
	return ""
}
