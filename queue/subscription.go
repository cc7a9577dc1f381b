package queue

import (
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// A subscription names the events that a client asked for (RFC 3995). The events themselves are lines of the audit log.
type subscription struct {
	record
	Subscription
}

func (s *subscription) bucket() Bucket { return Subscriptions }

func (s *subscription) key() []byte { return number(s.Id) }

func (t *transition) subscribe(m *queuepb.Subscribe) error {
	if err := checkSubscribe(m); err != nil {
		return err
	}
	switch {
	case len(t.subscriptions) >= maxSubscriptions:
		return refuse("too-many-subscriptions", len(t.subscriptions))
	case m.Printer != "" && t.printers[m.Printer] == nil:
		return refuse("no-printer", m.Printer)
	}
	if m.Job != 0 {
		if _, err := t.liveJob(m.Job); err != nil {
			return err
		}
	}
	t.subscriptionMade = t.nextSubscription
	t.nextSubscription++
	s := &subscription{Subscription: Subscription{
		Id: t.subscriptionMade, Printer: m.Printer, Job: m.Job, User: m.User, Events: slices.Clone(m.Events), Interval: m.Interval,
		UserData: slices.Clone(m.UserData), Language: m.Language, Seq: t.seq + 1, Made: t.time, Owner: t.origin.By,
	}}
	t.startLease(s, m.Lease)
	t.subscriptions[s.Id] = s
	t.begin("subscribed", s.Printer, s.Job)
	t.num("subscription", s.Id)
	t.opt("lease_ns", uint64(s.Lease))
	t.str("for", s.User)
	t.end()
	return nil
}

func checkSubscribe(m *queuepb.Subscribe) error {
	long := func(s string) bool { return len(s) > MaxEvent }
	switch {
	case m.Printer != "" && m.Job != 0:
		return refuse("printer-and-job")
	case len(m.Events) == 0 || len(m.Events) > maxEvents || slices.ContainsFunc(m.Events, long):
		return refuse("events", maxEvents, MaxEvent)
	case len(m.User) > MaxText || len(m.UserData) > MaxEvent || len(m.Language) > MaxEvent:
		return refuse("subscriber-too-long", MaxText, MaxEvent)
	case m.Lease < 0:
		return refuse("negative", "lease")
	}
	return nil
}

// startLease starts or renews the lease of a subscription. A subscription to a job has no lease, because it lasts as long as the job.
func (t *transition) startLease(s *subscription, lasts int64) {
	if s.Job == 0 {
		s.Lease = min(orDefault(lasts, DefaultLease), int64(MaxLease))
		s.Until = t.time + s.Lease
	}
	t.touch(s)
}

func (t *transition) findSubscription(id uint64) (*subscription, error) {
	if s := t.subscriptions[id]; s != nil {
		return s, nil
	}
	return nil, refuse("no-subscription", id)
}

func (t *transition) renew(m *queuepb.Renew) error {
	s, err := t.findSubscription(m.Subscription)
	switch {
	case err != nil:
		return err
	case s.Job != 0:
		return refuse("job-subscription", s.Id, s.Job)
	case m.Lease < 0:
		return refuse("negative", "lease")
	}
	t.startLease(s, m.Lease)
	t.begin("subscription-renewed", s.Printer, s.Job)
	t.num("subscription", s.Id)
	t.num("lease_ns", uint64(s.Lease))
	t.end()
	return nil
}

func (t *transition) unsubscribe(m *queuepb.Unsubscribe) error {
	s, err := t.findSubscription(m.Subscription)
	if err != nil {
		return err
	}
	t.dropSubscription(s)
	t.begin("unsubscribed", s.Printer, s.Job)
	t.num("subscription", s.Id)
	t.end()
	return nil
}

func (t *transition) dropSubscription(s *subscription) {
	delete(t.subscriptions, s.Id)
	t.erase(s)
}

// outlived reports whether a subscription has expired. A subscription to a job expires EventLife after the job has ended. Any other
// subscription expires with its lease.
func (s *State) outlived(x *subscription, at int64) bool {
	if x.Job == 0 {
		return at >= x.Until
	}
	if f := s.ended.byID[x.Job]; f != nil {
		return at-f.ended >= int64(EventLife)
	}
	return !s.HasJob(x.Job)
}

func (s *State) dueSubscriptions(at int64) (due []uint64) {
	for _, id := range slices.Sorted(maps.Keys(s.subscriptions)) {
		if s.outlived(s.subscriptions[id], at) {
			due = append(due, id)
		}
	}
	return due
}

func (t *transition) expireSubscriptions(ids []uint64) (done []uint64) {
	for _, id := range ids {
		if s := t.subscriptions[id]; s != nil && t.outlived(s, t.time) {
			t.dropSubscription(s)
			done = append(done, id)
		}
	}
	return done
}

// Subscription returns a subscription; nil if it does not exist.
func (s *State) Subscription(id uint64) *Subscription {
	if x := s.subscriptions[id]; x != nil {
		return proto.Clone(x).(*Subscription)
	}
	return nil
}

// Subscriptions returns all subscriptions, sorted by id.
func (s *State) Subscriptions() []*Subscription {
	list := make([]*Subscription, 0, len(s.subscriptions))
	for _, id := range slices.Sorted(maps.Keys(s.subscriptions)) {
		list = append(list, s.Subscription(id))
	}
	return list
}
