package consensus

import (
	"errors"
	"fmt"
	"testing"
)

func TestCheckpointsAgreeAndBite(t *testing.T) {
	w := newWorld(t, 3)
	w.cfg = func(c *Config) { c.CheckpointEvery = 20 }
	for _, m := range w.members {
		m.start()
	}
	w.leader().must(setPrinter("p", "tray:/a"), nil)
	for i := range 100 {
		d := []byte(fmt.Sprint(i))
		w.leader().must(submit("p", "", d), d)
	}
	w.run(3 * statusTicks)
	odd := w.members[2].core
	if len(odd.checkpoints) == 0 || len(w.members[1].core.checkpoints) == 0 {
		t.Fatal("no checkpoints")
	}
	if text := odd.Alarms(); len(text) > 0 {
		t.Fatalf("members that agree raise an alarm: %s", text)
	}
	odd.checkpoints[len(odd.checkpoints)-1].digest++
	for _, id := range []uint64{1, 3} {
		w.members[id].core.sendStatus()
	}
	w.work()
	if err := w.members[2].propose(setPrinter("q", "tray:/b"), nil).err; !errors.Is(err, ErrDiverged) {
		t.Errorf("a member alone against a majority goes on: %v", err)
	}
}
