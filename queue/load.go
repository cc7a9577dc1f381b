package queue

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// errRecords is wrapped by errors of Load that are caused by the records.
var errRecords = errors.New("records do not fit together")

// Load restores a State from its records. It calls each(bucket, fn) once per bucket, and that call must invoke fn with every record
// in the bucket. If there are no records, the result belongs to no cluster; use New for a first start.
func Load(each func(bucket Bucket, fn func(key, value []byte) error) error) (*State, error) {
	l := &loader{State: New("")}
	steps := []struct {
		bucket Bucket
		load   func(key, value []byte) error
	}{
		{Meta, l.meta},
		{SiteRecords, l.site},
		{Printers, l.printer},
		{Devices, l.device},
		{Live, l.job},
		{Finished, l.finished},
		{Keys, l.key},
		{Uploads, l.upload},
		{Sessions, l.session},
		{Members, l.member},
		{Times, l.times},
		{Unseen, l.unseenAnswer},
		{RemovedDevices, l.removedDevice},
		{Subscriptions, l.subscription},
		{AccessTokens, l.accessToken},
		{Targets, l.target},
		{People, l.person},
		{Groups, l.group},
		{SignOuts, l.signOutList},
		{Requests, l.request},
	}
	for _, step := range steps {
		l.bucket = step.bucket
		if err := each(step.bucket, step.load); err != nil {
			return nil, fmt.Errorf("load %s: %w", step.bucket, err)
		}
	}
	return l.finish()
}

type loader struct {
	*State
	bucket Bucket
	sum    uint64
	past   []*finished
	unseen []*unseen
	keys   []keyEnd
}

// read decodes the record of k and adds it to the digest.
func (l *loader) read(k kept, key, value []byte) error {
	if err := l.decode(k, key, value); err != nil {
		return err
	}
	k.rec().stored, k.rec().sum = l.bucket, l.count(key, value)
	return nil
}

func (l *loader) decode(m proto.Message, key, value []byte) error {
	if err := proto.Unmarshal(value, m); err != nil {
		return fmt.Errorf("%w: key %x: %w", errRecords, key, err)
	}
	return nil
}

// count adds a record's checksum to the digest and returns the checksum. It returns 0 for buckets that the digest does not cover.
func (l *loader) count(key, value []byte) (sum uint64) {
	if inDigest(l.bucket) {
		sum = recordSum(l.bucket, key, value)
		l.sum += sum
	}
	return sum
}

func (l *loader) meta(_, value []byte) error {
	var m queuepb.Meta
	if err := proto.Unmarshal(value, &m); err != nil {
		return fmt.Errorf("%w: %w", errRecords, err)
	}
	if m.Version > Version {
		return fmt.Errorf("cluster version is %d: this program knows %d, install a newer one", m.Version, Version)
	}
	if len(m.Chain) != 32 {
		return fmt.Errorf("%w: chain hash of %d bytes", errRecords, len(m.Chain))
	}
	hex.Encode(l.chain[:], m.Chain)
	if m.Seq == 0 {
		copy(l.chain[:], New("").chain[:])
	}
	l.cluster = m.Cluster
	l.version = m.Version
	l.versionHeld = m.VersionHeld
	l.index = m.Index
	l.term = m.Term
	l.time = m.Time
	l.authority = m.Authority
	l.backup = m.Backup
	l.gaps = m.Gaps
	l.unconfirmed = m.UnconfirmedFrom
	l.pinned = m.Pinned
	l.spareUsed = m.SpareUsed
	l.signOutsForgotten = m.SignOutsForgotten
	l.log = logSettings{m.LogKeep, m.LogLines, m.LogHidesNames}
	l.allChanged = m.Index
	l.clockDoubt, l.clockJump = clockDoubt{m.ClockDoubt, m.ClockDoubtBefore}, m.ClockJump
	l.nextSubscription, l.droppedAttempt = max(m.NextSubscription, 1), m.DroppedAttempt
	l.nextAccessToken, l.nextMember = max(m.NextAccessToken, 1), max(m.NextMember, 1)
	l.nextJob = m.NextJob
	l.nextDevice = m.NextDevice
	l.seq = m.Seq
	l.void = m.Void
	l.digest = m.Digest
	l.written = m.Index
	return nil
}

func (l *loader) printer(key, value []byte) error {
	p := l.newPrinter(string(key))
	if err := l.read(p, key, value); err != nil {
		return err
	}
	if p.Name == "" || p.Name != string(key) {
		return fmt.Errorf("%w: printer %q has key %q", errRecords, p.Name, key)
	}
	if p.Settings == nil {
		p.Settings = &queuepb.PrinterSettings{}
	}
	if p.Default {
		l.defaultPrinter = p
	}
	return nil
}

func (l *loader) device(key, value []byte) error {
	d := &device{}
	if err := l.read(d, key, value); err != nil {
		return err
	}
	var err error
	if d.address, err = l.addressOf(d.Uri); err != nil {
		return fmt.Errorf("%w: device %d: %w", errRecords, d.Id, err)
	}
	if d.printer = l.printers[d.Printer]; d.printer == nil {
		return fmt.Errorf("%w: device %d belongs to printer %q, which does not exist", errRecords, d.Id, d.Printer)
	}
	l.addDevice(d)
	for _, r := range d.LateResets {
		l.latestReset = max(l.latestReset, r.Time)
	}
	if d.AwaitsPart != 0 {
		l.awaiting[d.Id] = d
	}
	if d.Identity != "" {
		l.identities[d.Identity] = d
	}
	return nil
}

func (l *loader) job(key, value []byte) error {
	j := &job{}
	if err := l.read(j, key, value); err != nil {
		return err
	}
	if err := l.checkID(j.Id); err != nil {
		return err
	}
	j.printer, j.device = l.printers[j.Printer], l.devices[j.Device]
	if j.printer == nil || j.State < uint32(Pending) || j.State > uint32(Stopped) || j.Device != 0 && j.device == nil {
		return fmt.Errorf("%w: job %d at printer %q and device %d is %s", errRecords, j.Id, j.Printer, j.Device, j.state())
	}
	if d := j.device; d != nil && slices.ContainsFunc(d.Ahead, func(a *queuepb.JobAhead) bool { return a.Job == j.Id }) {
		d.ahead = append(d.ahead, j)
		slices.SortFunc(d.ahead, func(a, b *job) int { return cmp.Compare(a.attempt().GetNumber(), b.attempt().GetNumber()) })
	} else if d != nil {
		d.job = j
	}
	if j.Reserved != 0 {
		d := l.devices[j.Reserved]
		if d == nil {
			return fmt.Errorf("%w: device %d cannot be reserved for job %d", errRecords, j.Reserved, j.Id)
		}
		d.keepFor(j)
	}
	if j.isCheck() {
		if err := l.linkCheck(j); err != nil {
			return err
		}
	}
	l.admit(j)
	j.printer.counts[j.State]++
	j.printer.bytes += ownBytes(&j.Job)
	l.countMemory(j)
	l.counts[j.State]++
	l.countWaiting(j, +1)
	if j.inDoubt() {
		l.doubts++
	}
	j.lineUp()
	j.shelve()
	l.followHold(j)
	switch {
	case j.incoming():
		l.incoming.push(j)
	case j.expires():
		l.deadlines.push(j)
	}
	return nil
}

// checkID rejects a job whose id is not below the next job id, since that id would be assigned again. The digest cannot detect this,
// because it does not cover the meta record, which holds the next id.
func (l *loader) checkID(id uint64) error {
	if id >= l.nextJob {
		return fmt.Errorf("%w: job %d exists, but the next job is %d", errRecords, id, l.nextJob)
	}
	return nil
}

func (l *loader) finished(key, value []byte) error {
	var m Job
	if err := l.decode(&m, key, value); err != nil {
		return err
	}
	if err := l.checkID(m.Id); err != nil {
		return err
	}
	f := finishedOf(&m)
	f.sum = l.count(key, value)
	if !m.DocumentGone {
		f.document = extentsOf(m.Document)
	}
	l.past = append(l.past, f)
	return nil
}

func (l *loader) key(key, value []byte) error {
	var m queuepb.Key
	if err := l.decode(&m, key, value); err != nil {
		return err
	}
	name := string(key)
	l.keySums[name] = l.count(key, value)
	l.keys = append(l.keys, keyEnd{name, m.Job, m.Ended})
	l.countKey(name, m.Printer, +1)
	return nil
}

func (l *loader) upload(key, value []byte) error {
	u := &upload{}
	if err := l.read(u, key, value); err != nil {
		return err
	}
	for _, x := range u.Chunks {
		if x.Length != 0 {
			u.have++
		}
	}
	l.uploads[string(u.Id)] = u
	l.uploaded += u.Bytes
	return nil
}

func (l *loader) session(key, value []byte) error {
	s := &session{}
	err := l.read(s, key, value)
	l.sessions[s.Id] = s
	return err
}

func (l *loader) member(key, value []byte) error {
	m := &member{}
	err := l.read(m, key, value)
	l.members[m.Id] = m
	return err
}

func (l *loader) times(key, value []byte) error {
	p := l.printers[string(key)]
	if p == nil {
		return fmt.Errorf("%w: times of printer %q", errRecords, key)
	}
	return l.read(p.times, key, value)
}

func (l *loader) unseenAnswer(key, value []byte) error {
	u := &unseen{}
	if err := l.read(u, key, value); err != nil {
		return err
	}
	l.unseen = append(l.unseen, u)
	return nil
}

func (l *loader) removedDevice(key, value []byte) error {
	r := &removedDevice{}
	err := l.read(r, key, value)
	l.removedDevices[r.Identity] = r
	return err
}

func (l *loader) subscription(key, value []byte) error {
	s := &subscription{}
	err := l.read(s, key, value)
	l.subscriptions[s.Id] = s
	return err
}

func (l *loader) accessToken(key, value []byte) error {
	a := &accessToken{}
	if err := l.read(a, key, value); err != nil {
		return err
	}
	if len(a.Sha256) != sha256.Size {
		return fmt.Errorf("%w: access token %d has a hash of %d bytes", errRecords, a.Id, len(a.Sha256))
	}
	l.accessTokens[a.Id] = a
	return nil
}

// finish rebuilds the orderings and links that are not stored in the records, and checks the digest.
func (l *loader) finish() (*State, error) {
	slices.SortFunc(l.order, func(a, b *job) int { return cmp.Compare(a.Id, b.Id) })
	for _, p := range l.printers {
		slices.SortFunc(p.devices, func(a, b *device) int { return cmp.Compare(a.Id, b.Id) })
	}
	slices.SortFunc(l.past, func(a, b *finished) int { return cmp.Or(cmp.Compare(a.ended, b.ended), cmp.Compare(a.id, b.id)) })
	for _, f := range l.past {
		l.ended.add(f)
	}
	slices.SortFunc(l.keys, func(a, b keyEnd) int { return cmp.Or(cmp.Compare(a.ended, b.ended), cmp.Compare(a.job, b.job)) })
	for _, k := range l.keys {
		l.keyEnds.push(k)
	}
	l.firstJob = l.oldest()
	slices.SortFunc(l.unseen, func(a, b *unseen) int { return cmp.Or(cmp.Compare(a.Index, b.Index), cmp.Compare(a.Job, b.Job)) })
	for _, u := range l.unseen {
		l.State.unseen.add(u)
	}
	if err := cmp.Or(l.linkAll(), l.linkParts()); err != nil {
		return nil, err
	}
	for _, p := range l.printers {
		p.times.last = p.state()
	}
	if l.sum != l.digest {
		return nil, fmt.Errorf("%w: their digest is %016x, recorded as %016x", errRecords, l.sum, l.digest)
	}
	return l.State, nil
}

// oldest returns the lowest id of any job.
func (l *loader) oldest() uint64 {
	first := max(l.nextJob, 1)
	if len(l.order) > 0 {
		first = min(first, l.order[0].Id)
	}
	for _, f := range l.past {
		first = min(first, f.id)
	}
	return first
}
