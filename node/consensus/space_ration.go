package consensus

import (
	"cmp"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"printq/queue"
	"printq/queue/queuepb"
)

// Who gets the reserve while space is short (R33): every printer, unless it is among the largest consumers or has used up its share.
// The share is a part of what is left. So it shrinks as a flood spreads over more printers, and something remains for a printer that
// has taken nothing. LPD and raw senders may miss a late refusal. They are turned away before they send, and those that were
// admitted get the first half of the reserve without a share.

const (
	sharesOfReserve = 16
	minShare        = 16 << 10 // a few labels
	maxShare        = 16 << 20
	// A printer with more than a share, and this part of the largest footprint, is among the largest consumers.
	partOfLargest = 4
	// Raw jobs arrive until a refused printer's port has closed. They get this part of the limit before they have to wait.
	gracesOfLimit = 256
)

type rations struct {
	before  map[string]queue.Footprint // when the shortage began
	largest []consumer                 // all printers with a footprint, the largest first
	granted grants
	graced  map[string]int64 // bytes of raw jobs that this member has accepted for each printer since it was refused
	// Until this tick, a raw job is taken to wait for space.
	rawWaitsUntil uint64
}

type consumer struct {
	printer string
	queue.Footprint
}

func weight(f queue.Footprint) int64 { return f.Bytes + f.KeptBytes + jobBytes*(f.Jobs+f.KeptJobs) }

func (c *Core) rankConsumers() {
	list := c.space.largest[:0]
	for name, f := range c.queue.Footprints() {
		list = append(list, consumer{name, f})
	}
	slices.SortFunc(list, func(a, b consumer) int {
		return cmp.Or(cmp.Compare(weight(b.Footprint), weight(a.Footprint)), cmp.Compare(a.printer, b.printer))
	})
	c.space.largest = list
}

func (r room) share() int64 { return min(max(r.shared/sharesOfReserve, minShare), maxShare) }

// overShare reports whether a printer gets no more of the reserve.
func (c *Core) overShare(x consumer, share int64) bool {
	s := &c.space
	has := weight(x.Footprint) + s.granted.byPrinter[x.printer]
	amongLargest := len(s.largest) > 0 && has >= weight(s.largest[0].Footprint)/partOfLargest
	return has > share && amongLargest || has-weight(s.before[x.printer]) > share
}

// A demand is the space that a command asks for.
type demand struct {
	printer string // empty: not known
	bytes   int64  // 0: the command is never refused for space
	tick    uint64 // when a copy of the request was last let through
}

func (c *Core) demandOf(cmd *queuepb.Command, payload int) demand {
	d := demand{bytes: int64(payload) + jobBytes, tick: c.ticks}
	switch b := cmd.GetBody().(type) {
	case *queuepb.Command_Submit:
		d.printer = b.Submit.GetPrinter()
	case *queuepb.Command_CreateJob:
		d.printer = b.CreateJob.GetPrinter()
	case *queuepb.Command_AttachDocument:
		j, _ := c.queue.Job(b.AttachDocument.GetJob(), c.View()) // without the job, the command is refused later
		d.printer = j.GetPrinter()
	case *queuepb.Command_Chunk:
		if b.Chunk.GetKeepAlive() {
			return demand{}
		}
		d.printer = b.Chunk.GetPrinter()
	case *queuepb.Command_Reprint:
	default:
		return demand{}
	}
	return d
}

// ration returns why there is no room for a command; "": there is.
func (c *Core) ration(cmd *queuepb.Command, d demand, r room) string {
	if d.bytes == 0 || r.any >= 0 {
		return ""
	}
	if c.space.disk != nil {
		c.tighten()
	}
	x := consumer{d.printer, c.queue.Footprint(d.printer)}
	admitted := isRaw(cmd) || queue.Via(cmd.GetVia()) == queue.ViaLPD
	uploaded := cmd.GetSubmit().GetChunks()+cmd.GetAttachDocument().GetChunks() > 0
	switch {
	case cmd.GetReprint() != nil && c.majorityRoom().shared >= d.bytes: // it brings no document
	case admitted && (uploaded || r.admitted >= d.bytes):
	case r.shared < d.bytes:
		return "no document is accepted; " + c.remedy()
	case uploaded: // the document is on the disks already
	case cmd.GetChunk() != nil && (d.printer == "" || c.queue.Version() < queue.PaperVersion): // it would count for no printer
		return fmt.Sprintf("only documents below %d KiB are accepted; %s", queue.MaxInline>>10, c.remedy())
	case c.overShare(x, r.share()) && !c.usedKey(cmd.GetBy(), cmd.GetSubmit().GetKey()+cmd.GetCreateJob().GetKey()):
		return "this printer has used up its share; " + x.String()
	case cmd.GetChunk() != nil && c.overShare(x, r.share()/4*3-d.bytes): // the rest is for its labels
		return "the document is too large for this printer's share; " + c.remedy()
	}
	return ""
}

func isRaw(cmd *queuepb.Command) bool { return queue.Via(cmd.GetVia()) == queue.ViaRaw }

// checkRawRoom decides on a raw job in the leader's place. The job has no idempotency key, so it can be tried again only if it has
// never left this member. This member's own disk does not count: the sender cannot turn to another.
func (c *Core) checkRawRoom(cmd *queuepb.Command, payload int) error {
	r := c.clusterRoom()
	if c.leader != c.id { // the leader has deducted its grants
		r = r.less(int64(c.requests.bytes))
	}
	d := c.demandOf(cmd, payload)
	switch why := c.ration(cmd, d, r); {
	case why == "":
		if payload > 0 {
			delete(c.space.graced, d.printer)
		}
	case r.grace >= d.bytes && c.space.graced[d.printer] < c.space.disk.GetLow()/gracesOfLimit:
		c.space.graced[d.printer] += d.bytes
	default:
		c.space.rawWaitsUntil = c.ticks + 3*statusTicks
		return fmt.Errorf("%w %s: %s", ErrDiskFull, c.whereShort(), why)
	}
	return nil
}

// checkOwnRoom refuses a client's document for which this member's disk is too full.
func (c *Core) checkOwnRoom(cmd *queuepb.Command, payload int) error {
	if isRaw(cmd) {
		return c.checkRawRoom(cmd, payload)
	}
	if !c.alarms.lowDisk || !bringsDocument(cmd) {
		return nil
	}
	if why := c.ration(cmd, c.demandOf(cmd, payload), c.ownRoom()); why != "" {
		c.counts.Refused++
		return fmt.Errorf("%w on member %d: %s", ErrDiskFull, c.id, why)
	}
	return nil
}

// grant sets space aside for a request that this leader is about to propose, or returns the words that follow ErrDiskFull.
func (c *Core) grant(cmd *queuepb.Command, payload int) (refusal string) {
	if c.space.disk == nil {
		return ""
	}
	c.forgetGrants()
	id, d := requestID{cmd.GetSession(), cmd.GetSeq()}, c.demandOf(cmd, payload)
	if _, again := c.space.granted.requests[id]; again || d.bytes == 0 {
		return ""
	}
	checked := isRaw(cmd) && c.queue.Version() >= queue.PaperVersion // by checkRawRoom, which older programs lack
	if why := c.ration(cmd, d, c.clusterRoom()); why != "" && !checked {
		return c.whereShort() + ": " + why
	}
	c.space.granted.add(id, d)
	return ""
}

// grantEncoded is grant for a command as queue.Encode made it. A copy that closely follows another is redundant: a burst of them
// would be stored under one grant.
func (c *Core) grantEncoded(command []byte, payload int) (refusal string, redundant bool) {
	var batch queuepb.Batch
	if c.space.disk == nil || proto.Unmarshal(command, &batch) != nil || len(batch.Commands) != 1 {
		return "", false
	}
	c.forgetGrants()
	cmd := batch.Commands[0]
	id := requestID{cmd.GetSession(), cmd.GetSeq()}
	if d, ok := c.space.granted.requests[id]; ok {
		if c.ticks-d.tick < resendTicks/2 {
			return "", true
		}
		d.tick = c.ticks
		c.space.granted.requests[id] = d
	}
	return c.grant(cmd, payload), false
}

// noRoom returns the error for a request that the leader has refused. If it was sent before, that copy may still take effect.
func noRoom(r *Request, refusal string, sentBefore bool) error {
	if sentBefore && r.decoded.GetChunk() == nil {
		return fmt.Errorf("%w: retry with the same idempotency key; %v %s", ErrUnknown, ErrDiskFull, refusal)
	}
	return fmt.Errorf("%w %s", ErrDiskFull, refusal)
}

type requestID struct{ session, seq uint64 }

// grants are the demands that a leader has accepted in a term, until they are applied.
type grants struct {
	term      uint64
	requests  map[requestID]demand
	byPrinter map[string]int64
	bytes     int64
}

// forgetGrants drops those of an earlier leadership, whose proposals may never be applied.
func (c *Core) forgetGrants() {
	if g := &c.space.granted; g.term != c.term || c.leader != c.id {
		*g = grants{term: c.term}
	}
}

func (g *grants) add(id requestID, d demand) {
	if g.requests == nil {
		g.requests, g.byPrinter = map[requestID]demand{}, map[string]int64{}
	}
	g.requests[id] = d
	g.byPrinter[d.printer] += d.bytes
	g.bytes += d.bytes
}

func (g *grants) remove(id requestID) {
	d, ok := g.requests[id]
	if !ok {
		return
	}
	delete(g.requests, id)
	g.bytes -= d.bytes
	if g.byPrinter[d.printer] -= d.bytes; g.byPrinter[d.printer] == 0 {
		delete(g.byPrinter, d.printer)
	}
}
