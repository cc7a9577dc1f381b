package document

// maxOwnFormats is how many names of stored formats a scanner remembers.
const maxOwnFormats = 1024

// ownFormats follows the formats that a document stores itself (^DF). A batch that recalls such a format can be continued if all its
// labels are alike, because the continuation stores the format again (see LabelSetup).
type ownFormats struct {
	names  map[string]bool
	unsafe bool // the document has stored a format that numbers its labels, has a quantity or recalls another

	// Of the current format:
	stores      string // the name under which it is stored; empty: none
	recalls     bool
	hasQuantity bool
	mayVary     bool // its labels differ from each other, or it recalls an unknown format
}

// note takes the scanner's current command.
func (o *ownFormats) note(z *zplScanner, name string) {
	switch name {
	case "DF":
		if z.inFormat && z.command[0] == z.caret {
			o.stores = z.object(".ZPL")
		}
	case "XF":
		o.recalls, o.mayVary = true, o.mayVary || !o.names[z.object(".ZPL")]
	case "PQ":
		o.hasQuantity = true
	case "CM", "EF", "ID", "JB", "JR", "TO": // these may delete or replace a stored format
		clear(o.names)
	default:
		o.mayVary = o.mayVary || obstacleOf(name) != ""
	}
}

// endFormat reports whether the format that has just ended recalls only the document's own formats, and prints identical labels.
func (o *ownFormats) endFormat() bool {
	if o.stores != "" {
		o.unsafe = o.unsafe || o.mayVary || o.hasQuantity || o.recalls
		if o.names == nil || len(o.names) == maxOwnFormats {
			o.names = map[string]bool{}
		}
		o.names[o.stores] = true
	}
	identical := o.recalls && !o.mayVary && !o.unsafe
	*o = ownFormats{names: o.names, unsafe: o.unsafe}
	return identical
}
