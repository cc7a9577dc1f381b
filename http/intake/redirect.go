package intake

import "slices"

// TakesAnything reports whether one of the devices would put a document in any format on paper, because its language is not
// known. A tray only stores it, and an IPP printer says what it takes before it gets a job.
func (p *Printer) TakesAnything() bool {
	return slices.ContainsFunc(p.Devices, func(d Device) bool { return len(d.Reads) == 0 && !d.Stores && !d.Spools })
}

// LostFormats returns the formats that the printer's usual devices read, but that the target of its redirect is known not to print.
func (p *Printer) LostFormats() []string {
	if p.usual == nil || p.speaks == nil {
		return nil
	}
	formats := slices.DeleteFunc(slices.Clone(p.usual.speaks), p.MayPrint)
	slices.Sort(formats)
	return slices.Compact(formats)
}
