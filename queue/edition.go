package queue

// The editions of the rules for documents. A stored job can have any edition, including 0, and must keep its page numbers.
//
// Jobs of older editions also differ in these ways:
//   - In edition 0, the declared type or the first KiB decides the format, and every ZPL block is a page. Text is UTF-8, UTF-16 or
//     Windows-1252.
//   - Up to edition 1, the language behind a driver's preamble is not found, and PCL XL has no page count. PostScript stays whole even if
//     its beginning only mentions duplex.
//   - Up to edition 3, an operator resolves a job in complete label formats or copies.
//   - Up to edition 4, ZPL with ^MCN is one unit.
//   - Up to edition 5, a document for a Star printer needs a command that only Star has, or must begin with ESC @. A lone drawer byte is
//     text, and a Brother QL refuses the jobs of the QL-700's driver.
//   - Up to edition 6, there is no option text-only.
//   - Up to edition 7, a command anywhere in a text can decide its format, and each copy and reprint sends the document's own pulses.
//     Shipping labels need crop=label, and UTF-8 in printer languages is not converted.
const (
	// TicketEdition added job options that are checked at the submit, and warnings on jobs.
	TicketEdition = 1
	// OrderEdition added the options that change the order of pages.
	OrderEdition = 2
	// UsageEdition added the options for usage reports.
	UsageEdition = 3
	// PiecesEdition counts the labels and receipts within a unit. Its jobs also record whether their client got the response.
	PiecesEdition = 4
	// LayersEdition makes separate units of labels that share a background, and counts Star receipts and Brother labels.
	LayersEdition = 5
	// DrawerEdition added the cash drawer.
	DrawerEdition = 6
	// BackgroundEdition records how a document treats a Zebra's background. Its receipts can be confirmed by a counter.
	BackgroundEdition = 7
	// TextEdition lets the beginning of a document decide whether its commands count. Only its first copy opens a cash drawer.
	// Its jobs are held as misprints, and their shipping labels print at full size. Their ZPL clears a suspected background.
	TextEdition = 8
)

// Edition returns the edition of the rules by which a cluster of that version detects, counts and paginates new documents.
// A job keeps its edition, so all members find the same pages in it, before and after an upgrade.
func Edition(version uint32) uint32 {
	switch {
	case version >= defaultsVersion:
		return TextEdition
	case version >= adoptionVersion:
		return BackgroundEdition
	case version >= dailyVersion:
		return DrawerEdition
	case version >= ownerVersion:
		return LayersEdition
	case version >= paperVersion:
		return PiecesEdition
	case version >= usageVersion:
		return UsageEdition
	case version >= clientVersion:
		return OrderEdition
	case version >= ticketVersion:
		return TicketEdition
	}
	return 0
}

// Edition returns the edition of the jobs that clients submit now. An outdated cluster accepts no job before it has OldestVersion.
func (s *State) Edition() uint32 { return Edition(max(s.version, OldestVersion)) }
