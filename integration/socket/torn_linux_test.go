package socket

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/paper"
	"printq/integration/testsize"
)

// TestKilledSenderTearsNothing: a page that the printer's network stack takes at once is whole or not there, at whatever instruction the process
// that sends it is killed. The printer has less room than the pages of the window, so that it is always behind.
func TestKilledSenderTearsNothing(t *testing.T) {
	testsize.NeedFull(t, "many processes, one after the other")
	t.Parallel()
	kills := 20
	if testsize.Long() {
		kills = 400
	}
	page := 5 * time.Millisecond
	for name, c := range map[string]struct {
		o       emulator.Options
		options string
	}{
		"counted": {emulator.Options{}, ""},
		"blind":   {emulator.Options{PJL: emulator.PJLSkipped}, "?pjl=off&window=4"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := harness.Within(t, time.Minute)
			p := press.Socket(t, name, c.options, press.Small(c.o, page), true)
			for n := range kills {
				p.Documents = append(p.Documents, paper.Document{Name: fmt.Sprintf("%s %d", name, n), Pages: 60})
				sender := exec.CommandContext(ctx, os.Args[0])
				sender.Env = append(os.Environ(), senderOf+"="+p.URI+" "+p.Documents[n].Name)
				sender.Stderr = os.Stderr
				begun := len(p.Pages())
				if err := sender.Start(); err != nil {
					t.Fatal(err)
				}
				harness.Until(ctx, t, "it prints", func() bool { return len(p.Pages()) > begun+2 })
				harness.Sleep(ctx, time.Duration(rand.IntN(int(20*page))))
				_ = sender.Process.Kill() // if it has ended, Wait says so
				if err := sender.Wait(); err == nil {
					t.Fatal("it was not killed")
				}
				harness.Until(ctx, t, "the printer is at rest", p.Rests)
			}
			got := paper.Count(p.Pages(), p.Documents...)
			t.Logf("%d kills: %v", kills, got)
			if got.Torn+got.Doubled+got.Mixed > 0 {
				t.Errorf("%d sheets are torn, %d doubled, %d mixed", got.Torn, got.Doubled, got.Mixed)
			}
		})
	}
}
