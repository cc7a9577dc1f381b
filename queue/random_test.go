package queue

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"time"

	"printq/queue/queuepb"
)

// A gibberish makes random entries that are likely to have an effect.
type gibberish struct {
	rnd  *rand.Rand
	w    *world
	last Result
	seq  uint64
}

// n returns a uniform random number up to max. Numbers drawn by rapid are mostly small, which makes dull entries.
func (g *gibberish) n(max int) int { return g.rnd.IntN(max + 1) }

func (g *gibberish) entry() {
	w := g.w
	w.now = w.now.Add([]time.Duration{0, 0, 0, 0, 0, 0, time.Second, time.Second, 20 * time.Minute, 2 * time.Hour, 25 * time.Hour}[g.n(10)])
	if g.n(25) == 0 {
		w.epoch++
		g.last = w.entry()
		return
	}
	for _, d := range w.Drives() { // claim and resume devices first, mostly
		switch {
		case d.Stopped && g.n(5) > 0:
		case d.Token == Token{} && g.n(1) == 0:
			g.last = w.entry(w.tag(claim(d.Device)))
			return
		case !d.Resumed && g.n(1) == 0:
			g.last = w.entry(w.tag(g.resume(d)))
			return
		}
	}
	var cmds []*queuepb.Command
	var payload []byte
	for range 1 + g.n(1)*g.n(3) {
		c := g.command()
		if g.n(2) > 0 {
			g.seq++
			c.Session, c.Seq, c.Member = uint64(1+g.n(5)), uint64(g.n(int(g.seq))), 1
			c.Floor = uint64(max(0, int(g.seq)-8))
		}
		if g.n(3) == 0 {
			c.Key = fmt.Sprint(g.n(3))
		}
		g.limit(c)
		c.Term = w.epoch - min(w.epoch, uint64(g.n(8)/8))
		payload = append(payload, make([]byte, c.Payload)...)
		cmds = append(cmds, c)
	}
	g.last = w.packed(payload, cmds...)
}

// mayForce draws no number in older versions, whose golden files follow from the seed.
func (g *gibberish) mayForce(c *queuepb.Command) *queuepb.Command {
	if g.w.version >= outageVersion && g.n(2) == 0 {
		return forced(c)
	}
	return c
}

// limit gives some commands a deadline, or the hash of a request. Like mayForce, it draws no number in older versions.
func (g *gibberish) limit(c *queuepb.Command) {
	if g.w.version < sessionVersion {
		return
	}
	if g.n(9) == 0 {
		c.Deadline = g.w.now.UnixNano() - int64(g.n(1))
	}
	if g.n(9) == 0 {
		c.Request = []byte{byte(g.n(9))}
	}
}

func (g *gibberish) command() *queuepb.Command {
	if g.w.version >= siteVersion && g.n(6) == 0 {
		return g.siteChange()
	}
	if g.w.version >= sessionVersion && g.n(30) == 0 {
		return signOut(fmt.Sprint("user", g.n(1)), browserSession(g.n(5), g.w.now.Add(time.Duration(g.n(3))*time.Hour)))
	}
	w, job := g.w, max(1, g.w.nextJob-min(g.w.nextJob, uint64(1+g.n(6))))
	printer := fmt.Sprintf("p%d", g.n(1))
	device := uint64(1 + g.n(3))
	if drives := w.Drives(); len(drives) > 0 && g.n(9) > 0 {
		device = drives[g.n(len(drives)-1)].Device
	}
	for j := range w.LiveJobs(0) { // jobs that have been at a device are the interesting ones
		if len(j.Attempts) > 0 && g.n(3) == 0 {
			job = j.Id
		}
	}
	d := w.Drive(device)
	attempt, units := uint64(0), uint32(0)
	if d.Work != nil {
		attempt, units = d.Work.Attempt, uint32(d.Work.Printed+g.n(2))
	}
	switch g.n(28) {
	case 0, 1, 2:
		c := submit(printer, uint32(1+g.n(2)), uint32(1+g.n(1)))
		if g.n(2) == 0 {
			c.GetSubmit().Key = fmt.Sprintf("k%d", g.n(3))
		}
		c.GetSubmit().Ttl, c.GetSubmit().Hold = int64(g.n(1))*int64(time.Hour), g.n(4) == 0
		c.GetSubmit().Priority, c.GetSubmit().HoldUntil = uint32(g.n(2)*40), g.later()
		return c
	case 3:
		return g.mayForce(cancelJob(job))
	case 4:
		return g.mayForce(holdJob(job))
	case 5, 6:
		return releaseJob(job)
	case 7:
		return moveJob(job, printer, g.n(1) == 0)
	case 8:
		return reprintJob(job, uint32(g.n(2)))
	case 9:
		if g.n(2) == 0 {
			return stepAside(job, 0)
		}
		return resolveJob(job, uint32(g.n(3)), uint64(g.n(2)/2))
	case 10:
		devices := []string{"tray:/" + printer, "tray:/x" + printer}
		return setPrinter(printer, &queuepb.PrinterSettings{Devices: devices[:1+g.n(1)], InDoubt: []string{"", "wait", "hold", "reprint", "skip"}[g.n(4)], Keep: int64(g.n(1)), Retention: int64(g.n(1))})
	case 11:
		return claim(device)
	case 12:
		return g.resume(d)
	case 13:
		switch g.n(3) {
		case 0:
			return &queuepb.Command{Body: &queuepb.Command_AdoptPrinter{AdoptPrinter: &queuepb.AdoptPrinter{Name: printer}}}
		case 1:
			return &queuepb.Command{Body: &queuepb.Command_RemovePrinter{RemovePrinter: &queuepb.RemovePrinter{Name: printer}}}
		case 2:
			return &queuepb.Command{Body: &queuepb.Command_SetMember{SetMember: &queuepb.SetMember{Id: 1, Http: printer}}}
		}
		return &queuepb.Command{Body: &queuepb.Command_Report{Report: &queuepb.Report{Device: device, Token: d.Token.message(), Reason: []string{"", "media-empty"}[g.n(1)]}}}
	case 14:
		return &queuepb.Command{Body: &queuepb.Command_Printed{Printed: &queuepb.Printed{Device: device, Token: d.Token.message(), Attempt: attempt, Units: units}}}
	case 15:
		return &queuepb.Command{Body: &queuepb.Command_Done{Done: &queuepb.Done{
			Device: device, Token: d.Token.message(), Attempt: attempt, Units: units, Stopped: g.n(1) == 0, Failure: []string{"", "document-damaged"}[g.n(5)/5],
		}}}
	case 16:
		return &queuepb.Command{Body: &queuepb.Command_Closed{Closed: &queuepb.Closed{Device: device, Token: d.Token.message(), Attempt: d.Closing}}}
	case 17:
		if due := w.dueAt(w.now, 100); due != nil {
			return &queuepb.Command{Body: &queuepb.Command_Expire{Expire: due}}
		}
		return &queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}
	case 18:
		return &queuepb.Command{Payload: 3, Body: &queuepb.Command_Chunk{Chunk: &queuepb.Chunk{Upload: []byte{byte(g.n(1))}, N: uint32(g.n(2)), Job: job}}}
	case 19:
		sum := sha256.Sum256(nil)
		return &queuepb.Command{Body: &queuepb.Command_Submit{Submit: &queuepb.Submit{Printer: printer, Upload: []byte{byte(g.n(1))}, Chunks: 2, Bytes: 6, Sha256: sum[:]}}}
	}
	if g.n(1) == 0 {
		return g.clerk(job, printer)
	}
	if g.n(4) == 0 {
		return g.admin(job, printer)
	}
	if g.n(8) == 0 {
		return g.memberChange()
	}
	if g.n(2) == 0 {
		return &queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: printer}}}
	}
	return &queuepb.Command{Body: &queuepb.Command_ResumePrinter{ResumePrinter: &queuepb.ResumePrinter{Name: printer}}}
}

// admin returns a command about who may do what.
func (g *gibberish) admin(job uint64, printer string) *queuepb.Command {
	token, role := uint64(1+g.n(int(g.w.nextAccessToken))), []string{"submit", "admin", "audit:" + printer}[g.n(2)]
	switch g.n(5) {
	case 0, 1:
		c := addToken(fmt.Sprint(g.n(20)), "ann", role)
		c.GetAddToken().Expires = int64(g.n(1)) * g.w.now.Add(time.Hour).UnixNano()
		return c
	case 2:
		return changeRole(token, role, g.n(1) == 0)
	case 3:
		return revoke(token)
	case 4:
		return &queuepb.Command{Body: &queuepb.Command_ReadDocument{ReadDocument: &queuepb.ReadDocument{Job: job}}}
	}
	return allowNetwork(printer, fmt.Sprintf("10.%d.0.0/16", g.n(3)), g.n(1) == 0)
}

func (g *gibberish) memberChange() *queuepb.Command {
	id := g.w.nextMember - min(g.w.nextMember, uint64(g.n(4)))
	switch g.n(5) {
	case 0:
		return invite(fmt.Sprint(g.n(20)), g.w.now.Add(time.Hour), id*uint64(g.n(1)))
	case 1, 2:
		return join(fmt.Sprint(g.n(20)), fmt.Sprint(g.n(20)))
	case 3:
		return removeMember(id)
	case 4:
		return promote(id)
	}
	return dismiss(id)
}

// resume answers mostly as a real device would.
func (g *gibberish) resume(d Drive) *queuepb.Command {
	mark := &queuepb.Mark{Closed: g.n(1) == 0}
	if d.Work != nil && g.n(3) > 0 {
		mark.Attempt, mark.Copy, mark.Page = d.Work.Attempt, 1, uint32(1+g.n(2))
	}
	c := resume(d.Device, d.Token, mark, fmt.Sprintf("e%d", g.n(9)/9))
	if g.n(9) == 0 {
		c.GetResume().Identity = fmt.Sprint(g.n(2))
	}
	return c
}

// clerk returns a command that the IPP server would propose.
func (g *gibberish) clerk(job uint64, printer string) *queuepb.Command {
	switch g.n(14) {
	case 12:
		return &queuepb.Command{Body: &queuepb.Command_HoldNew{HoldNew: &queuepb.HoldNew{Printer: printer, Hold: g.n(2) == 0}}}
	case 13:
		after := max(1, job-min(job, uint64(g.n(3)))) * uint64(g.n(1))
		return &queuepb.Command{Body: &queuepb.Command_Reorder{Reorder: &queuepb.Reorder{Job: job, After: after}}}
	case 0, 1, 2:
		c := createJob(printer)
		m := c.GetCreateJob()
		m.Ttl, m.Hold, m.HoldUntil = int64(g.n(1))*int64(time.Hour), g.n(4) == 0, g.later()
		if g.n(4) == 0 {
			m.Key = fmt.Sprintf("k%d", g.n(3))
		}
		return c
	case 3, 4, 5:
		for _, j := range g.w.order {
			if j.incoming() && g.n(1) == 0 {
				job = j.Id
			}
		}
		c := attachTo(job, []string{"x", "y"}[g.n(1)])
		m := c.GetAttachDocument()
		m.UnseenFor = int64(g.n(1)) * int64(30*time.Minute)
		m.Last, m.Number = g.n(1) == 0, uint32(g.n(6)/4*g.n(3))
		m.Gather = m.Job%2 == 0
		if g.n(3) == 0 {
			c.Payload, m.Upload, m.Chunks, m.Bytes = 0, []byte{byte(g.n(1))}, 2, 6
		}
		return c
	case 6:
		return closeJob(job)
	case 7:
		return setJob(job, func(m *queuepb.SetJob) {
			m.Priority, m.Copies = new(uint32(1+g.n(3)*30)), new(uint32(1+g.n(1)))
			if g.n(1) == 0 {
				m.Hold, m.HoldUntil = new(g.n(1) == 0), g.later()
			}
		})
	case 8:
		return seen(job, job+1)
	case 9:
		if g.n(1) == 0 {
			return accepting(printer, g.n(2) > 0)
		}
		return &queuepb.Command{Body: &queuepb.Command_SetDefault{SetDefault: &queuepb.SetDefault{Printer: []string{"", printer}[g.n(1)]}}}
	case 10:
		return &queuepb.Command{Body: &queuepb.Command_DescribePrinter{DescribePrinter: &queuepb.DescribePrinter{Printer: printer, Info: new(fmt.Sprint(g.n(1)))}}}
	case 11:
		id := max(1, g.w.nextSubscription-min(g.w.nextSubscription, uint64(g.n(3))))
		if g.n(1) == 0 {
			return &queuepb.Command{Body: &queuepb.Command_Renew{Renew: &queuepb.Renew{Subscription: id, Lease: int64(g.n(2)) * int64(time.Hour)}}}
		}
		return &queuepb.Command{Body: &queuepb.Command_Unsubscribe{Unsubscribe: &queuepb.Unsubscribe{Subscription: id}}}
	}
	if g.n(1) == 0 {
		return subscribeTo("", job, "all")
	}
	return subscribeTo(printer, 0, "all")
}
