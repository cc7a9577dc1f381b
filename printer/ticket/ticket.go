// Package ticket is the home of job options.
//
// The [Table] describes each option once. Every protocol turns what it receives into [Options] with the same stored values,
// and [Assign] decides who carries out each of them. An option is carried out, refused, or named in a [Warning].
package ticket

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"printq/queue/queuepb"
)

// ErrUnknown means that there is no option of that name.
var ErrUnknown = errors.New("unknown option")

// Options are the stored values of a job's options, by their names in the Table.
type Options map[string]string

// Set sets an option from any of its spellings. The value of a flag, such as landscape, may be empty.
func (o Options) Set(name, typed string) error {
	option := Find(name)
	if option == nil {
		return fmt.Errorf("%w %.64q", ErrUnknown, name)
	}
	if value := option.flags.find(name); value != "" {
		switch on := Find(Raw).listed(typed); {
		case typed == "" || on == "true":
			typed = value
		case on == "false" && value != option.Neutral[0] && option.Name != Crop: // collate=false and crop=false are values of their own
			typed = option.Neutral[0]
			if o[option.Name] != "" && o[option.Name] != value {
				return nil // landscape=false does not undo portrait
			}
		}
	}
	if option.Name == Media && strings.Contains(typed, ",") && o.setMediaList(typed) {
		return nil
	}
	value, err := option.Normalize(typed)
	if err == nil {
		o[option.Name] = value
	}
	return err
}

// setMediaList reads CUPS's list of size, tray and type, as in media=A4,Tray2. It reports whether it knew all of them.
func (o Options) setMediaList(list string) bool {
	found := Options{}
	for typed := range strings.SplitSeq(list, ",") {
		name, value := Media, knownMedia(strings.TrimSpace(typed))
		for _, other := range []string{MediaSource, MediaType} {
			if value == "" {
				name, value = other, Find(other).listed(typed)
			}
		}
		if value == "" || len(value) > maxValue || found[name] != "" {
			return false
		}
		found[name] = value
	}
	maps.Copy(o, found)
	return true
}

// Asks reports whether an option has a value that asks for something special.
func (o Options) Asks(name string) bool {
	option := Find(name)
	return o[name] != "" && (option == nil || !slices.Contains(option.Neutral, o[name]))
}

// PrecedesDocument reports whether an option, in any of its spellings, must be known before the document is read.
func PrecedesDocument(name string) bool {
	option := Find(name)
	return option == Find(Raw) || option == Find(TextOnly)
}

// Value returns the value of an option, or "".
func (o Options) Value(name string) string { return o[name] }

// BindBooklet sets the sides that a booklet needs. With page-set, its sheets are turned by hand.
func (o Options) BindBooklet() {
	switch {
	case !o.Asks(Booklet):
	case o.Asks(PageSet):
		o[Sides] = "one-sided"
	default:
		o[Sides] = "two-sided-short-edge"
	}
}

// Of returns the options of a record or a command.
func Of(list []*queuepb.Option) Options {
	o := Options{}
	for _, option := range list {
		o[option.Name] = option.Value
	}
	return o
}

// List returns the options for a command.
func (o Options) List() (list []*queuepb.Option) {
	for name, value := range o {
		list = append(list, &queuepb.Option{Name: name, Value: value})
	}
	slices.SortFunc(list, func(a, b *queuepb.Option) int { return strings.Compare(a.Name, b.Name) })
	return list
}

// ParseDefaults returns a printer's default options from any of their spellings.
func ParseDefaults(typed map[string]string) (Options, error) {
	o := Options{}
	for _, name := range slices.Sorted(maps.Keys(typed)) {
		if err := o.Set(name, typed[name]); errors.Is(err, ErrUnknown) {
			return nil, fmt.Errorf("%w: the options are %s", err, strings.Join(Names(), ", "))
		} else if err != nil {
			return nil, err
		}
	}
	switch {
	case o.Asks(PageRanges):
		return nil, fmt.Errorf("%s cannot be a default: every job would lose pages", PageRanges)
	case o.Asks(PageSet):
		return nil, fmt.Errorf("%s cannot be a default: every job would lose pages", PageSet)
	case o.Asks(Media) && knownMedia(o[Media]) == "":
		return nil, fmt.Errorf("%s must be %s, got %q", Media, Find(Media).Takes, o[Media])
	}
	return o, nil
}

// Offered returns the stored forms of the comma-separated values that an administrator offers for an option. Values that only
// the printer knows stay as they are.
func Offered(name, values string) (offered []string) {
	for typed := range strings.SplitSeq(values, ",") {
		typed = strings.TrimSpace(typed)
		if Find(name) != nil {
			offered = append(offered, cmp.Or(Find(name).normalize(typed), typed))
		}
	}
	return offered
}
