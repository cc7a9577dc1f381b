package intake

import "slices"

// TakesAnything reports whether one of the devices would put a document in any format on paper, because its language is not
// known. A tray only stores it, and an IPP printer says what it takes before it gets a job.
func (p *Printer) TakesAnything() bool {
	return slices.ContainsFunc(p.Devices, func(d Device) bool { return len(d.Reads) == 0 && !d.Stores && !d.Spools })
}

// FormatsBeyond returns the formats that the printer is known to read, and that another one is known not to print.
func (p *Printer) FormatsBeyond(other *Printer) []string {
	if other.speaks == nil {
		return nil
	}
	formats := slices.DeleteFunc(slices.Clone(p.speaks), other.MayPrint)
	slices.Sort(formats)
	return slices.Compact(formats)
}
