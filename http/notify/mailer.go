package notify

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"printq/internal/wait"
	"printq/queue/queuepb"
)

// maxOwed is how many letters are kept for a recipient that the server does not accept. The oldest are dropped.
const maxOwed = 20

// A mailer is the worker of a mail target. A letter counts as sent once the server has taken it for one recipient. The
// others catch up one at a time, each with pauses of its own, so that nobody waits for them or gets a letter twice.
type mailer struct {
	*worker
	ledger   *ledger
	supplies supplyWatch
	// draft is the letter that nobody has yet; nil: none is due.
	draft      *draft
	recipients []*recipient
	// pause holds up all mail.
	pause pause
	// password is the one that the pause began with.
	password string
}

// A draft is a letter with the changes that it tells of.
type draft struct {
	*letter
	began, ended []string
	// unconfirmed means that it may have arrived. It is then repeated as it is, even if its problems are over.
	unconfirmed bool
}

// A recipient is behind while its pause has an error.
type recipient struct {
	address string
	pause   pause
	owed    []*letter
}

// A pause is the wait after a failure. Its zero value follows a success.
type pause struct {
	err      error
	until    time.Time
	schedule wait.Retries
}

func (p *pause) after(err error) {
	if err == nil {
		*p = pause{}
		return
	}
	p.err, p.until = err, time.Now().Add(p.schedule.Pause(err))
}

func (p *pause) over() bool { return !time.Now().Before(p.until) }

// mailProblems looks at the cluster from time to time, and mails what the ledger says is due.
func (w *worker) mailProblems(ctx context.Context) {
	delay := time.Duration(w.target.Settings.Mail.Delay)
	m := &mailer{worker: w, ledger: newLedger(delay, w.told)}
	for _, address := range w.target.Settings.Mail.To {
		if !slices.ContainsFunc(m.recipients, func(r *recipient) bool { return r.address == address }) {
			m.recipients = append(m.recipients, &recipient{address: address})
		}
	}
	for w.Node.Leads(w.term) {
		m.resume()
		if m.pause.over() {
			err := m.step(ctx)
			if err != nil && ctx.Err() != nil {
				return
			}
			m.pause.after(err)
			w.note(cmp.Or(err, m.refusal()))
		}
		if wait.Sleep(ctx, min(max(delay/6, tick), 10*tick)) != nil {
			return
		}
	}
}

// resume ends all pauses if a test has succeeded or the password has changed.
func (m *mailer) resume() {
	password := m.password
	if to, err := m.serverOf(m.target.Settings.Url); err == nil {
		m.password = to.password
	}
	if m.takeResume() || m.password != password {
		m.pause.until = time.Time{}
		for _, r := range m.recipients {
			r.pause.until = time.Time{}
		}
	}
}

// step makes at most one connection. Its error holds up all recipients.
func (m *mailer) step(ctx context.Context) error {
	if err := m.write(); err != nil {
		return err
	}
	var current []*recipient
	var next *recipient // of those that are behind
	for _, r := range m.recipients {
		if r.pause.err == nil {
			current = append(current, r)
		} else if next == nil || r.pause.until.Before(next.pause.until) {
			next = r
		}
	}
	// If no mail is due that could end the alarm, the server is asked without one.
	probe := m.pause.err != nil || m.failingSince != 0 && next == nil
	switch {
	case len(current) > 0 && (m.draft != nil || probe):
		return m.sendDraft(ctx, current)
	case next != nil && next.pause.over():
		return m.catchUp(ctx, next)
	}
	return nil
}

// write brings the draft up to date. It keeps its Message-ID as long as it tells of the same changes.
func (m *mailer) write() error {
	s, old := m.target.Settings, m.draft
	problems, err := m.problems()
	if err != nil {
		return err
	}
	if s.Mail.Supplies {
		devices, err := m.Node.Conditions()
		if err != nil {
			return err
		}
		m.supplies.add(problems, s, devices, m.ledger, time.Now())
	}
	began, ended := m.ledger.due(problems, time.Now())
	if len(m.ledger.told) != len(m.told) { // some have ended without a mail
		m.publish()
	}
	switch {
	case old != nil && old.unconfirmed:
	case len(began)+len(ended) == 0:
		m.draft = nil
	default:
		m.draft = &draft{letter: writeLetter(problems, began, ended, s.Name, m.link(s)), began: began, ended: ended}
		if old != nil && slices.Equal(began, old.began) && slices.Equal(ended, old.ended) {
			m.draft.id = old.id
		}
	}
	return nil
}

// sendDraft sends the draft, if there is one, to the recipients that are not behind.
func (m *mailer) sendDraft(ctx context.Context, to []*recipient) error {
	var l *letter
	if m.draft != nil {
		l = m.draft.letter
	}
	var addresses []string
	for _, r := range to {
		addresses = append(addresses, r.address)
	}
	s, err := m.open(ctx)
	if err != nil {
		return err
	}
	defer s.close()
	refused, err := s.send(l, addresses)
	if errors.Is(err, errUnconfirmed) {
		m.draft.unconfirmed = true
	}
	if err != nil {
		return err
	}
	for _, r := range to {
		r.pause.after(refused[r.address])
	}
	if l != nil && len(refused) < len(to) {
		m.sent()
	}
	return nil
}

// sent notes that the recipients who are not behind have the draft.
func (m *mailer) sent() {
	for _, r := range m.recipients {
		if r.pause.err != nil {
			r.owed = append(r.owed[max(0, len(r.owed)+1-maxOwed):], m.draft.letter)
		}
	}
	m.ledger.sent(m.draft.began, m.draft.ended, time.Now())
	m.draft = nil
	m.publish()
}

// publish lets Run record what the ledger has as told.
func (m *mailer) publish() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.told = m.ledger.open()
}

// catchUp sends a recipient the oldest letter that it lacks. If it lacks none, the server is only asked about it.
func (m *mailer) catchUp(ctx context.Context, r *recipient) error {
	s, err := m.open(ctx)
	if err != nil {
		return err
	}
	defer s.close()
	var l *letter
	if len(r.owed) > 0 {
		l = r.owed[0]
	}
	refused, err := s.send(l, []string{r.address})
	if err = cmp.Or(err, refused[r.address]); err == nil && l != nil {
		r.owed = r.owed[1:]
	}
	if err != nil || len(r.owed) == 0 {
		r.pause.after(err)
	}
	return ctx.Err()
}

// refusal returns why the first recipient that is behind is so; nil if none is.
func (m *mailer) refusal() (err error) {
	for _, r := range m.recipients {
		err = cmp.Or(err, r.pause.err)
	}
	return err
}

// open returns a session that delivers only while this member leads.
func (m *mailer) open(ctx context.Context) (*session, error) {
	s, err := m.openSession(ctx, m.target.Settings)
	if err == nil {
		s.proceed = m.confirmLead
	}
	return s, err
}

// testMail fails unless the server accepts a test letter for all recipients.
func (n *Notifier) testMail(ctx context.Context, target *queuepb.TargetSettings) error {
	s, err := n.openSession(ctx, target)
	if err != nil {
		return err
	}
	defer s.close()
	refused, err := s.send(testLetter(target.Name, n.link(target)), target.Mail.To)
	if err != nil {
		return err
	}
	accepted := 0
	for _, address := range target.Mail.To {
		err = cmp.Or(err, refused[address])
		if refused[address] == nil {
			accepted++
		}
	}
	if err != nil && accepted > 0 {
		return fmt.Errorf("the mail was accepted for %d of %d recipients, but %w", accepted, len(target.Mail.To), err)
	}
	return err
}
