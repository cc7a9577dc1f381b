package queue

// wanted reports whether a job waits for the device to be claimed. It only tells a new leader which claims to propose first: no rule
// depends on it.
func (d *device) wanted() bool { return d.Token == nil && !d.printer.Paused && d.next() != nil }

// noteWanted lists the devices that the entry may have made wanted.
func (t *transition) noteWanted() {
	for _, p := range t.consider {
		for _, d := range p.devices {
			if d.wanted() {
				t.result.Wanted = append(t.result.Wanted, d.Id)
			}
		}
	}
}
