package memlimit

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestPool(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, granted := &Pool{Guaranteed: 1}, make(chan string, 8)
		reserve := func(owner string) *Reservation {
			r := &Reservation{Pool: p, Bytes: 1, Owner: owner}
			t.Cleanup(r.Release)
			go func() {
				if r.Wait(t.Context()) == nil {
					granted <- owner
				}
			}()
			synctest.Wait()
			return r
		}
		want := func(when, owners string, stalled bool) {
			t.Helper()
			got := ""
			for synctest.Wait(); len(granted) > 0; {
				got += <-granted
			}
			if got != owners || Stalled() != stalled {
				t.Errorf("%s: granted %q, stalled %v; want %q, %v", when, got, Stalled(), owners, stalled)
			}
		}
		free := Exhaust()
		first, _, _, _, second := reserve("a"), reserve("b"), reserve("c"), reserve("b"), reserve("a")
		want("without room", "aa", false)
		first.Release()
		second.Release()
		want("after a release", "bb", false)
		if err := (&Reservation{Pool: p}).WaitAtMost(t.Context(), 2*time.Minute); err != errLow {
			t.Errorf("a wait ended with %v", err)
		}
		want("two minutes later", "", true)
		free()
		time.Sleep(time.Second)
		synctest.Wait()
		reserve("d")
		want("with room", "cd", false)
	})
}
