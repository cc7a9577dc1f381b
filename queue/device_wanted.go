package queue

// wanted reports whether a job waits for the device to be claimed, or to answer its claim. It only tells the leader what to try first
// and how often: no rule depends on it.
func (d *device) wanted() bool {
	return (d.Token == nil || !d.Resumed && d.Reason == Offline) && !d.printer.Paused && d.next() != nil
}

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
