package queue

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"printq/queue/queuepb"
)

// A Token is a fencing token: the term and log index of a claim's entry. Tokens are ordered by term, then by index. The zero Token
// means that there is no claim.
type Token struct {
	Term, Index uint64
}

// Less reports whether t is older than u.
func (t Token) Less(u Token) bool {
	return t.Term < u.Term || t.Term == u.Term && t.Index < u.Index
}

func (t Token) message() *queuepb.Token {
	if t == (Token{}) {
		return nil
	}
	return &queuepb.Token{Term: t.Term, Index: t.Index}
}

func tokenOf(m *queuepb.Token) Token { return Token{m.GetTerm(), m.GetIndex()} }

// beginTerm revokes every claim, because the entry is the first of a new term. Jobs that were printing have to be
// recovered (R2).
func (t *transition) beginTerm() {
	t.term = t.entry.Term
	t.clockDoubt = clockDoubt{}
	revoked, recovering := uint64(0), []uint64(nil)
	for _, id := range slices.Sorted(maps.Keys(t.devices)) {
		d := t.devices[id]
		if d.Token == nil {
			continue
		}
		revoked++
		t.revokeClaim(d, Token{})
		for _, j := range d.boundJobs() {
			if !d.parked() {
				recovering = append(recovering, j.Id)
			}
		}
	}
	if revoked > 0 {
		t.begin("term", "", 0)
		t.num("revoked", revoked)
		t.ids("recovering", recovering)
		t.end()
	}
}

// revokeClaim replaces a device's claim with next. If next is zero, the device is left unclaimed.
func (t *transition) revokeClaim(d *device, next Token) {
	t.interruptCheck(d.job)
	d.Token = next.message()
	d.Resumed = false
	d.Closing = 0
	d.Recovering, d.Room = d.job != nil && !d.parked(), 0
	if d.Spoiled {
		d.dropSpoiledCount()
	}
	t.deviceChanged(d)
	t.updateJobState(d)
}

// claim gives a device a new fencing token, which voids the previous token (R3). If the device refused the previous token because it
// has seen a token that this log has not reached yet, the log has lost history, and claim stops the device instead (R10).
func (t *transition) claim(m *queuepb.Claim) error {
	d := t.devices[m.Device]
	switch {
	case !t.alone:
		return refuse("claim-not-alone")
	case d == nil:
		return refuse("no-device", m.Device)
	}
	token := Token{t.entry.Term, t.entry.Index}
	if s := m.Stale; s != nil && tokenOf(s.Token) == d.token() && !tokenOf(s.Seen).Less(token) {
		t.stopForHistory(d, s.Epoch)
		return nil
	}
	if t.version >= waitVersion && d.Token != nil && d.job != nil && d.counterMayMislead() {
		// A second claim in one term means that the connection broke, so the device may have lost data that it had received. The Resume
		// will say whether data was lost, but this leader may fail before the Resume commits, so assume the loss now.
		d.Sent = d.job.Printed
	}
	t.noteInterruption(d)
	d.Last = token.message()
	t.revokeClaim(d, token)
	t.beginDeviceLine("claim", d)
	t.token(token)
	t.end()
	return nil
}

// deviceWithToken returns the device whose live claim is token (R5).
func (t *transition) deviceWithToken(id uint64, token *queuepb.Token) (*device, error) {
	d := t.devices[id]
	if d == nil {
		return nil, refuse("no-device", id)
	}
	if k := tokenOf(token); k != d.token() || k == (Token{}) {
		return nil, refuse("token-not-live", k, d.token())
	}
	return d, nil
}

// resume records a device's answer to its claim, and recovers the jobs that are bound to the device (R3, R4).
func (t *transition) resume(m *queuepb.Resume) error {
	d, err := t.deviceWithToken(m.Device, m.Token)
	if err != nil {
		return err
	}
	if d.Resumed {
		return refuse("claim-resumed", d.token())
	}
	if d.Stopped {
		return refuse("device-stopped", d.printer.Name, d.Reason)
	}
	if d.Recall != nil {
		t.recall(d, m)
		return nil
	}
	if reason, values := t.checkIdentity(d, m); reason != "" {
		t.stopDevice(d, reason, canonical(values))
		return nil
	}
	if err := t.checkAnswer(m); err != nil {
		return err
	}
	if Class(m.Class) == Fenced && m.Mark.GetAttempt() > t.lastAttempt(d, m.Identity) {
		t.stopForHistory(d, m.Epoch)
		return nil
	}
	lostRecord, before := d.Epoch != "" && m.Epoch != d.Epoch, d.class()
	if before != Fenced { // without an epoch, a new identity shows that the recorded counter belongs to another device
		lostRecord = d.Known && m.Identity != d.Identity
	}
	t.unpark(d)
	t.recordAnswer(d, m)
	d.CalledOff = false
	if m.Drain.GetCleared() {
		d.addNeighbors()
	}
	t.recoverAhead(d, m, lostRecord, before)
	t.continueJob(d, m, lostRecord, before)
	t.expireResumed(d)
	return nil
}

// checkIdentity returns the reason to stop a device because of its answer, or "" if there is none. The device may have the identity of
// another device, belong to another cluster, or have changed its identity. The last two are accepted after somebody has run "printq
// printer adopt".
func (t *transition) checkIdentity(d *device, m *queuepb.Resume) (reason string, values []any) {
	other := cmp.Or(t.windowsPortOwner(d, m.Address), t.identities[m.Identity])
	switch {
	case m.Identity != "" && other != nil && other != d:
		return "identity-in-use", []any{other.Uri, other.printer.Name}
	case d.Adopt:
		return "", nil
	case m.Cluster != "" && m.Cluster != t.cluster:
		return "other-cluster", []any{m.Cluster}
	case d.Known && m.Identity != d.Identity:
		return "identity-changed", []any{d.Identity, m.Identity}
	}
	return "", nil
}

// stopDevice keeps a device from printing until somebody runs "printq printer adopt" for its printer.
func (t *transition) stopDevice(d *device, reason string, values []string) {
	d.Stopped = true
	d.Adopt = false
	d.Reason = reason
	d.Detail = ""
	d.ReasonValues = values
	t.deviceChanged(d)
	if t.version >= outageVersion {
		t.reconsider(d.printer) // another device may be needed now
	}
	t.beginDeviceLine("stopped", d)
	t.token(d.token())
	t.str("reason", reason)
	t.strs("values", values)
	t.end()
}

// checkAnswer checks that a Resume has only known values, and is small enough to store.
func (t *transition) checkAnswer(m *queuepb.Resume) error {
	switch {
	case m.Class > uint32(Blind):
		return refuse("unknown-class", m.Class, t.version)
	case m.Feedback > uint32(Confirms):
		return refuse("unknown-class", m.Feedback, t.version)
	case max(len(m.Learned), len(m.About), len(m.Identity), len(m.Address)) > MaxText || len(m.Formats) > maxFormats || len(m.Capabilities) > maxCapability:
		return refuse("answer-too-long")
	}
	for _, format := range m.Formats {
		if len(format) > MaxText {
			return refuse("answer-too-long")
		}
	}
	return nil
}

// recordAnswer stores the identity and capabilities from a device's answer, and marks the claim as resumed.
func (t *transition) recordAnswer(d *device, m *queuepb.Resume) {
	unbegun := t.unsent(d) || d.class() == Fenced && m.Epoch == d.Epoch && m.Mark.GetAttempt() < d.Attempt
	if t.version < defaultsVersion || !unbegun { // a job that has sent nothing is judged by what the device turns out to be
		t.noteBlind(d)
	}
	last := t.lastAttempt(d, m.Identity)
	if d.Identity != m.Identity {
		t.keepLastAttempt(d)
		if t.identities[d.Identity] == d {
			delete(t.identities, d.Identity)
		}
		d.Identity = m.Identity
	}
	if d.Identity != "" {
		t.identities[d.Identity] = d
	}
	if !d.Known || d.Learned != m.Learned || !slices.Equal(d.Formats, m.Formats) || !bytes.Equal(d.Capabilities, m.Capabilities) {
		t.outdateCaches()
	}
	newAddress := !d.Known || d.Address != m.Address
	d.Known = true
	d.Epoch = m.Epoch
	d.Adopt = false
	d.Stopped = false
	d.Resumed = true
	d.OutOfOrder = false
	d.Class = m.Class
	d.Skips = m.Skips
	d.About = m.About
	d.Formats = m.Formats
	d.Capabilities = m.Capabilities
	d.Learned = m.Learned
	d.Feedback = m.Feedback
	d.Address = m.Address
	d.Reason = ""
	d.Detail = ""
	d.ReasonValues = nil
	d.Recovering = false
	d.Interrupted = false
	d.Renew = ""
	if d.class() == Fenced {
		d.LastAttempt = last
	}
	t.eraseRemovedDevice(m.Identity)
	if newAddress {
		t.inheritTorn(d)
	}
	t.reconsider(d.printer)
	t.deviceChanged(d)
}
