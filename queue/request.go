package queue

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"printq/queue/queuepb"
)

// A client that gets no response from one member retries its request at another member, and eventually stops trying. The first member
// may still propose the request at any time. Command.request prevents the request from being carried out twice, and Command.deadline
// prevents it from being carried out late.

// maxRequests is how many changes are remembered by their Command.request. New jobs and job actions use idempotency keys instead.
const maxRequests = 1024

// A requestList holds the hashes of the latest requests that were carried out. Access shares the slice, so its elements must never be
// overwritten.
type requestList struct {
	record
	queuepb.Requests
}

func (*requestList) bucket() Bucket { return Requests }

func (*requestList) key() []byte { return []byte(Requests) }

// CarriedOut reports whether one of the last maxRequests changes had this Command.request.
func (a *Access) CarriedOut(request []byte) bool { return containsHash(a.requests, request) }

func containsHash(hashes [][]byte, hash []byte) bool {
	return slices.ContainsFunc(hashes, func(h []byte) bool { return bytes.Equal(h, hash) })
}

// executeRequest carries out a command other than a job action, unless the same request was carried out before. A refused request is
// not remembered, so it can be tried again.
func (t *transition) executeRequest(c *queuepb.Command) (job uint64, repeated bool, err error) {
	r := &t.requests
	switch {
	case len(c.Request) == 0 || jobKeyOf(c) != "":
		return t.executeInTime(c)
	case containsHash(r.Hashes, c.Request) && makesSecret(c):
		return 0, false, refuse("repeated")
	case containsHash(r.Hashes, c.Request):
		return 0, true, nil
	}
	if job, repeated, err = t.executeInTime(c); err == nil {
		r.Hashes = append(r.Hashes[max(0, len(r.Hashes)+1-maxRequests):], bytes.Clone(c.Request))
		t.access = nil
		t.touch(r)
	}
	return job, repeated, err
}

// makesSecret reports whether the proposing member generated a secret for the command. A retry carries a newly generated secret that
// differs from the stored secret, so the retry must not be reported as a success.
func makesSecret(c *queuepb.Command) bool {
	return c.GetAddToken() != nil || c.GetAddSignInCode() != nil || c.GetInviteMember() != nil || c.GetInviteSite() != nil ||
		len(c.GetAddTarget().GetSettings().GetSecret()) > 0
}

// jobKeyOf returns the idempotency key of a command that makes a job.
func jobKeyOf(c *queuepb.Command) string {
	return c.GetSubmit().GetKey() + c.GetReprint().GetKey() + c.GetCreateJob().GetKey() + c.GetCheckPrinter().GetKey()
}

// executeInTime carries out a command, unless its deadline has passed. The deadline does not apply if the command's idempotency key
// already has a job, because such a retry only looks up that job.
func (t *transition) executeInTime(c *queuepb.Command) (job uint64, repeated bool, err error) {
	if c.Deadline != 0 && t.time > c.Deadline {
		if id, _ := t.jobOfKey(ownedKey(c.By, jobKeyOf(c))); id == 0 && t.resultOf(c) == nil {
			return 0, false, refuse("late", stamp(c.Deadline), stamp(t.time))
		}
	}
	return t.executeGuarded(c)
}

// request reads the list of requests, the deferrals, or the result of an action on many jobs.
func (l *loader) request(key, value []byte) error {
	if string(key) == string(Requests) {
		return l.read(&l.requests, key, value)
	}
	if string(key) == deferralsKey {
		return l.read(&l.deferrals, key, value)
	}
	if len(key) != 8 {
		return fmt.Errorf("%w: request with the key %x", errRecords, key)
	}
	r := &keptResult{serial: binary.BigEndian.Uint64(key)}
	at, _ := slices.BinarySearchFunc(l.results, r, func(a, b *keptResult) int { return cmp.Compare(a.serial, b.serial) })
	l.results = slices.Insert(l.results, at, r)
	return l.read(r, key, value)
}
