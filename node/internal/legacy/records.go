package legacy

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"printq/queue"
	"printq/queue/queuepb"
)

// copyRecords converts the state as far as the old state file has it.
func (c *conversion) copyRecords() error {
	oldSum := uint64(0)
	for _, b := range []struct {
		bucket  queue.Bucket
		convert func(value []byte) (proto.Message, error) // nil: the record stays as it is
	}{
		{queue.Printers, convertPrinter},
		{queue.Devices, convertDevice},
		{queue.Live, c.convertJob},
		{queue.Finished, c.convertJob},
		{queue.Keys, c.convertKey}, // after the jobs, which tell fingerprints
		{queue.Unseen, c.convertUnseen},
		{queue.Uploads, nil},
		{queue.Sessions, nil}, // their answers only keep requests in the tail from being carried out twice
		{queue.Members, nil},
		{queue.Times, nil},
		{queue.Subscriptions, nil},
	} {
		err := c.old.each(b.bucket, func(key, value []byte) error {
			oldSum += recordSum(b.bucket, key, value)
			if b.convert == nil {
				return c.put(b.bucket, key, value)
			}
			m, err := b.convert(value)
			if err != nil {
				return fmt.Errorf("record %x in %s: %w", key, b.bucket, err)
			}
			return c.put(b.bucket, key, marshal(m))
		})
		if err == nil {
			err = c.flush()
		}
		if err != nil {
			return err
		}
	}
	return c.convertMeta(oldSum)
}

// convertMeta takes over the meta record. oldSum is the digest of the records that were read.
func (c *conversion) convertMeta(oldSum uint64) error {
	m := new(queuepb.Meta)
	if err := c.old.each(queue.Meta, func(_, value []byte) error { return metaFields.decode(value, m) }); err != nil {
		return fmt.Errorf("meta record: %w", err)
	}
	if m.Digest != oldSum {
		return fmt.Errorf("the state file is damaged: the digest of its records is %016x, recorded as %016x", oldSum, m.Digest)
	}
	m.Digest = c.meta.Digest
	// It was not recorded which attempts a device was given (rule R10). Their numbers are indexes of entries.
	m.DroppedAttempt = c.old.applied.Index
	for _, id := range c.old.voters {
		m.NextMember = max(m.NextMember, id+1)
	}
	c.meta = m
	return nil
}

func convertPrinter(value []byte) (proto.Message, error) {
	p := new(queue.Printer)
	return p, printerFields.decode(value, p)
}

func convertDevice(value []byte) (proto.Message, error) {
	d := new(queue.Device)
	if err := proto.Unmarshal(value, d); err != nil {
		return nil, err
	}
	d.Progress = 0
	if d.Stopped {
		d.ReasonValues, d.Detail = stopValues(d.Reason, d.Detail), ""
	}
	return d, nil
}

// stopValues takes the values out of the sentence that said why a device was stopped.
func stopValues(reason, sentence string) []string {
	var a, b string
	switch reason {
	case "other-cluster":
		return []string{strings.TrimPrefix(sentence, "it was driven by cluster ")}
	case "identity-in-use":
		a, b, _ = strings.Cut(strings.TrimPrefix(sentence, "it is the same device as "), ", of printer ")
	case "identity-changed":
		_, _ = fmt.Sscanf(sentence, "it was %q, and is %q", &a, &b) // the values are only shown
	}
	return []string{a, b}
}

func (c *conversion) convertJob(value []byte) (proto.Message, error) {
	j := new(queue.Job)
	if err := jobFields.decode(value, j); err != nil {
		return nil, err
	}
	if d := j.InDoubt; d != nil {
		d.Why, d.Values = "reported", []string{d.Why}
	}
	if j.Key != "" {
		c.fingerprints.learn(requestOf(j))
		j.Fingerprint = c.fingerprints.convert(j.Fingerprint)
	}
	return j, nil
}

func (c *conversion) convertKey(value []byte) (proto.Message, error) {
	k := new(queuepb.Key)
	err := proto.Unmarshal(value, k)
	k.Fingerprint = c.fingerprints.convert(k.Fingerprint)
	return k, err
}

// convertUnseen reads the answer's job from the new store, so the jobs must be there.
func (c *conversion) convertUnseen(value []byte) (proto.Message, error) {
	u := new(queuepb.Unseen)
	if err := proto.Unmarshal(value, u); err != nil {
		return nil, err
	}
	for _, bucket := range []queue.Bucket{queue.Live, queue.Finished} {
		record, err := c.to.Store.Get(bucket, number(u.Job))
		if err != nil {
			return nil, err
		}
		if j := new(queue.Job); record != nil && proto.Unmarshal(record, j) == nil {
			u.Print = likeness(j)
		}
	}
	return u, nil
}

// addMissingMembers gives each old member a record. It used to be made when the member first told its addresses.
func (c *conversion) addMissingMembers() error {
	for _, id := range c.old.voters {
		record, err := c.to.Store.Get(queue.Members, number(id))
		if err == nil && record == nil {
			err = c.put(queue.Members, number(id), marshal(&queue.Member{Id: id}))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// replaceMembers puts the members with keys in the place of the old ones.
func (c *conversion) replaceMembers() error {
	err := c.to.Store.Each(queue.Members, func(key, value []byte) error {
		c.remove(queue.Members, key, value)
		return nil
	})
	if err != nil {
		return err
	}
	for _, m := range c.to.Members {
		if !slices.Contains(c.old.voters, m.GetId()) {
			return fmt.Errorf("member %d was not in the cluster", m.GetId())
		}
		if err := c.put(queue.Members, number(m.GetId()), marshal(m)); err != nil {
			return err
		}
	}
	return nil
}
