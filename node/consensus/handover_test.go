package consensus

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/testsize"
)

// attach makes a printer a device that only one member drives.
func (w *world) attach(printer string, owner *member) {
	w.leader().must(setPrinter(printer, fmt.Sprintf("socket://%s?member=%d", printer, owner.id)), nil)
	for _, m := range w.members {
		m.misses = func(uri string) bool {
			_, only, named := strings.Cut(uri, "?member=")
			return named && only != fmt.Sprint(m.id)
		}
	}
}

func (w *world) leadsWithin(m *member, seconds int) {
	w.t.Helper()
	for ; w.leader() != m; seconds-- {
		if w.seconds(1); seconds == 0 {
			w.t.Fatalf("member %d leads, want %d; alarms: %q", w.leader().id, m.id, w.leader().core.Alarms())
		}
	}
}

// followAdvice checks that an alarm names the transfer to a member, and that this transfer works and lasts.
func (w *world) followAdvice(to *member) {
	w.t.Helper()
	leader := w.leader()
	if !leader.alarmed(fmt.Sprint("printq leader transfer --to ", to.id)) || leader.core.WouldHandBack(to.id) {
		w.t.Fatalf("the transfer to member %d is not advised, or would be refused: %q", to.id, leader.core.Alarms())
	}
	leader.core.Transfer(to.id)
	w.movesTo(to, 5)
}

func TestOwnDeviceDrawsLeadershipEveryTime(t *testing.T) {
	w, other, owner, _ := ward(t)
	w.attach("x", owner)
	for range 5 {
		w.leadsWithin(owner, 20)
		owner.core.Transfer(other.id)
		w.leadsWithin(other, 2)
	}
}

func TestOwnerWithLowDiskStays(t *testing.T) {
	w, other, owner, _ := ward(t)
	w.attach("x", owner)
	owner.measure(testLimit - 1)
	if w.movesTo(owner, 20); !other.alarmed("no other member drives") {
		t.Errorf("alarms: %q", other.core.Alarms())
	}
	owner.measure(1)
	w.seconds(2)
	if w.staysLeader(w.leader()); w.leader() == owner || !other.alarmed("which reaches printer x, refuses documents") {
		t.Errorf("with a full disk, member %d leads; alarms: %q", w.leader().id, other.core.Alarms())
	}
}

func TestOwnerThatFailsOnlyAsLeader(t *testing.T) {
	testsize.NeedFull(t, "it simulates several minutes")
	w, _, owner, _ := ward(t)
	w.attach("x", owner)
	term := owner.core.term
	for range 300 {
		owner.core.SetPagesUnwritable(owner.core.lead.active)
		w.seconds(1)
	}
	if n := owner.core.term - term; n > 6 {
		t.Errorf("%d handovers in 5 minutes", n)
	}
	w.followAdvice(owner)
}

func TestLastingFaultsDelayNoReturn(t *testing.T) {
	testsize.NeedFull(t, "it simulates several minutes")
	w, from, to, witness := ward(t)
	witness.miss("x")
	for range 6 {
		from.miss("x")
		to.miss()
		w.leadsWithin(to, 25)
		w.seconds(10)
		from, to = to, from
	}
}

func TestDevicesOfTwoMembers(t *testing.T) {
	w, leader, a, _ := ward(t)
	w.attach("y", leader)
	w.attach("x", a)
	w.staysLeader(leader)
	w.followAdvice(a)
}

func TestFlappingPrintersMoveNothing(t *testing.T) {
	testsize.NeedFull(t, "it simulates several minutes")
	w, leader, _, _ := ward(t)
	r, changes := rand.New(rand.NewPCG(1, 2)), map[string][]time.Duration{}
	for _, name := range []string{"x", "y", "z"} {
		leader.must(submit(name, "", []byte("d")), []byte("d"))
		for at := w.now.Steady; at < time.Hour; {
			on := at + time.Duration(2000+r.IntN(6000))*time.Millisecond
			at = on + time.Duration(500+r.IntN(2500))*time.Millisecond
			changes["socket://"+name] = append(changes["socket://"+name], on, at)
		}
	}
	for _, m := range w.members {
		m.misses = func(uri string) bool {
			n, _ := slices.BinarySearch(changes[uri], w.now.Steady)
			return n%2 == 0
		}
	}
	for i := range 300 {
		if w.seconds(1); w.leader() != leader || leader.alarmed("unfit") {
			t.Fatalf("after %d s member %d leads; alarms: %q", i, w.leader().id, leader.core.Alarms())
		}
	}
}

func TestLostProbesMoveNothing(t *testing.T) {
	w, leader, _, _ := ward(t)
	leader.misses = func(string) bool { return leader.probed%4 != 3 }
	w.staysLeader(leader)
}

func TestSharedFileLimitMovesNothing(t *testing.T) {
	testsize.NeedFull(t, "it simulates several minutes")
	for _, symptom := range []func(*member){
		func(m *member) { m.miss("x") },
		func(m *member) { m.core.SetOverfull(true) },
		func(m *member) { m.core.SetNoRenderer(true) },
	} {
		w, leader, a, b := ward(t)
		leader.fileLimit, a.fileLimit, b.fileLimit = 8, 8, 8
		w.seconds(2)
		leader.exhausted = func() bool { return true }
		symptom(leader)
		if w.staysLeader(leader); !a.alarmed("raise their limit above 8") {
			t.Errorf("alarms: %q", a.core.Alarms())
		}
		b.fileLimit = 1024
		w.leadsWithin(b, 25)
	}
}

func TestLeaderThatLeaksFilesHandsOver(t *testing.T) {
	w, leader, a, b := ward(t)
	leader.fileLimit, a.fileLimit, b.fileLimit = 1024, 1024, 1024
	leader.exhausted = func() bool { return true }
	leader.miss("x")
	b.miss("x")
	w.leadsWithin(a, 20)
}

func TestTransferToAMemberThatIsCutOff(t *testing.T) {
	w, leader, witness, b := ward(t)
	w.cut = func(from, to uint64) bool { return from != witness.id && to != witness.id }
	if w.staysLeader(leader); leader.alarmed("transfer") {
		t.Errorf("the leader reaches all printers, and has the alarms %q", leader.core.Alarms())
	}
	leader.miss("x")
	witness.miss("x", "y", "z")
	b.miss("y", "z")
	w.seconds(20)
	w.followAdvice(b)
}
