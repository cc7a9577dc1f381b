package queue

// wanted reports whether a job waits for the device to be claimed, or to answer its claim. It only tells the leader what to try first
// and how often: no rule depends on it.
func (d *device) wanted() bool {
	return (d.Token == nil || d.offAtClaim()) && !d.printer.Paused && (d.parked() || d.next() != nil)
}

func (d *device) offAtClaim() bool { return !d.Resumed && d.Reason == Offline }

// noteWanted lists the devices that the entry may have made wanted, and those that are off and may no longer be.
func (t *transition) noteWanted() {
	for _, p := range t.consider {
		for _, d := range p.devices {
			if d.offAtClaim() || d.wanted() {
				t.result.Wanted = append(t.result.Wanted, d.Id)
			}
		}
	}
}

// noteUnwanted lists the devices that are off, and for which a job is about to stop waiting.
func (t *transition) noteUnwanted(j *job) {
	if j.state() != Pending {
		return
	}
	for _, d := range j.printer.host().devices {
		if d.offAtClaim() {
			t.result.Wanted = append(t.result.Wanted, d.Id)
		}
	}
}
