package printer

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"printq/integration/testsize"
	"printq/queue"
	"printq/queue/queuepb"
)

// A shift is a run of jobs with random events and a person who answers questions truthfully.
// The sheets of job N are numbered from 100 N + 1.
type shift struct {
	*route
	random *rand.Rand
	story  []string
	taken  [2]int              // sheets that the person has taken from the printer and its spare
	piles  map[uint64][]uint64 // their page numbers, by job
}

const shiftJobs = 3

// shiftPrinters are names from uncountedLasers and contractPrinters.
var shiftPrinters = []string{"pages", "jobs", "state", "laser", "zebra", "count"}

// A mishap lasts from begin to end. Those with the same subject do not overlap.
type mishap struct {
	name, subject string
	begin, end    func()
}

// mishaps returns what can happen on the shift's route. Holds, moves and cancels apply to the given job.
func (s *shift) mishaps(job uint64) []mishap {
	x := s.route
	command := func(c *queuepb.Command) func() { return func() { x.fact(c) } }
	all := []mishap{
		{"jam", "printer", x.zebra.Jam, x.zebra.ClearJam},
		{"empty", "printer", x.zebra.PaperOut, x.zebra.PaperIn},
		{"off", "power", func() { x.off.Store(true); x.zebra.PowerOff() }, func() { _ = x.zebra.PowerOn(); x.off.Store(false) }},
		{"handover", "leader", func() { x.handOver(); x.lead() }, func() {}},
		{"unfit", "leader", func() { x.stepAside(); x.lead() }, func() {}},
		{"no leader", "leader", x.lose, x.lead},
		{fmt.Sprint("hold ", job), "job", command(&queuepb.Command{Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: job}}}), func() { s.release(job) }},
		{fmt.Sprint("move ", job), "job", command(&queuepb.Command{Body: &queuepb.Command_Move{Move: &queuepb.Move{Job: job, Printer: "q"}}}), func() {}},
		{fmt.Sprint("cancel ", job), "job", command(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: job}}}), func() {}},
	}
	if x.way == direct {
		return all
	}
	return append(all,
		mishap{"cut", "line", func() { x.cut.Store(true) }, func() { x.cut.Store(false) }},
		mishap{"agent killed", "agent", s.killAgent, x.startAgent},
	)
}

// cutLine prepares for closing the agent, and lets a claim end first. Close would wait for its mutex, and that stops virtual time.
func (s *shift) cutLine() (wasCut bool) {
	wasCut = s.cut.Swap(true)
	for synctest.Wait(); s.claims.Load() > 0; {
		time.Sleep(50 * time.Millisecond)
	}
	return wasCut
}

func (s *shift) killAgent() {
	wasCut := s.cutLine()
	s.route.killAgent()
	s.cut.Store(wasCut)
}

func (s *shift) release(job uint64) {
	s.fact(&queuepb.Command{Body: &queuepb.Command_Release{Release: &queuepb.Release{Job: job}}})
}

func (s *shift) note(what ...any) {
	s.story = append(s.story, fmt.Sprintf("%s %s (%d out; %s)", time.Now().Format("4:05.0"), fmt.Sprint(what...), len(s.zebra.Pages()), s.shown()))
}

func (s *shift) pause() {
	time.Sleep(time.Duration(s.random.Int64N(int64(time.Second << s.random.IntN(7)))))
}

// suffer lets up to three mishaps overlap.
func (s *shift) suffer() {
	var lasting []mishap
	for range 1 + s.random.IntN(3) {
		all := s.mishaps(1 + s.random.Uint64N(shiftJobs))
		m := all[s.random.IntN(len(all))]
		if s.pause(); !slices.ContainsFunc(lasting, func(other mishap) bool { return other.subject == m.subject }) {
			s.note(m.name)
			m.begin()
			lasting = append(lasting, m)
		}
	}
	for _, i := range s.random.Perm(len(lasting)) {
		s.pause()
		s.note("end of ", lasting[i].name)
		lasting[i].end()
	}
}

func (s *shift) jobRecord(id uint64) *queue.Job {
	s.mu.Lock()
	defer s.mu.Unlock()
	j, _ := s.state.Job(id, s.records)
	return j
}

// inOrder returns how many pages of a job are there, up to the first that is missing or doubled.
func (s *shift) inOrder(job uint64) (n uint32) {
	for i, printer := range []*route{s.route, {zebraRig: s.spare}} {
		for _, sheet := range printer.sheets()[s.taken[i]:] {
			s.piles[sheet/100] = append(s.piles[sheet/100], sheet%100)
			s.taken[i]++
		}
	}
	for pile := s.piles[job]; int(n) < len(pile) && pile[n] == uint64(n+1); {
		n++
	}
	return n
}

// attend answers questions as soon as they appear, and releases held jobs. It returns early if all jobs have ended.
func (s *shift) attend(seconds int) {
	for open := true; open && seconds > 0; seconds-- {
		time.Sleep(time.Second)
		open = false
		for id := uint64(1); id <= shiftJobs; id++ {
			j := s.jobRecord(id)
			state := queue.JobState(j.State)
			if open = open || !state.Ended(); state != queue.Held {
				continue
			} else if j.Reason != "in-doubt" {
				s.release(id)
				continue
			}
			if j.Printer == "q" { // a move does not wait for a stopped printer, so its question tells the person to let it finish
				time.Sleep(time.Minute)
			}
			n := s.inOrder(id)
			s.note("job ", id, " has ", n)
			s.piles[id] = s.piles[id][:n]
			s.fact(&queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: id, Answer: &queuepb.Resolve_CameOut{CameOut: n}}}})
		}
	}
}

// Whatever happens, each job that nobody has canceled comes out whole, and once.
func TestContractShifts(t *testing.T) {
	t.Parallel()
	seeds := 108
	if testsize.Long() {
		seeds = 1800
	}
	for seed := range seeds {
		way, kind := []string{direct, behindHead, atShop}[seed%3], shiftPrinters[seed/3%len(shiftPrinters)]
		t.Run(fmt.Sprint(seed, "/", way, "/", kind), func(t *testing.T) {
			testsize.Sample(t, "shifts", seed, 13)
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			model, options := deepLaser(kind, random.IntN(2) == 0), withPJL
			model.NoPageCount, model.Mechanics.PathTime = kind != "laser", 3*time.Second<<random.IntN(4)
			options.Window = 4 * random.IntN(2)
			if p := contractPrinters[kind]; p.options.HostStatus {
				model, options = p.model, p.options
			}
			onWay(t, way, model, options, func(x *route) {
				s := &shift{route: x, random: random, piles: map[uint64][]uint64{}}
				x.printer("q", spareURI)
				for job := 1; job <= shiftJobs; job++ {
					x.submitSheets(100*job+1, 100*job+1+random.IntN(30), 0)
				}
				for range 3 {
					s.suffer()
					s.attend(random.IntN(30))
				}
				s.attend(600)
				time.Sleep(time.Minute)
				for id := uint64(1); id <= shiftJobs; id++ {
					j := s.jobRecord(id)
					whole := s.inOrder(id) == j.Units && len(s.piles[id]) == int(j.Units)
					if state := queue.JobState(j.State); state != queue.Canceled && (state != queue.Completed || !whole) {
						x.t.Errorf("job %d is %v, with the pages %v of %d, after %q", id, state, s.piles[id], j.Units, s.story)
					}
				}
			})
		})
	}
}
