package agent

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/printer/device"
	"printq/printer/render/encode"
	"printq/queue"
)

func TestHeadIsAFence(t *testing.T) {
	p := &fakePrinter{drawing: device.Drawing{Setup: encode.Setup{Format: "application/vnd.hp-pcl", DPI: 300}, Margin: 423}}
	_, d := start(t, t.TempDir(), p)
	s, err := d.Open(t.Context(), opening(5))
	if err != nil || s.Class != queue.Fenced || !s.Mark.Closed || s.Epoch == "" || !strings.HasPrefix(s.Identity, "head:") {
		t.Fatalf("%+v, %v", s, err)
	}
	if s.Drawing != p.drawing {
		t.Errorf("pages are drawn as %+v, the printer wants %+v", s.Drawing, p.drawing)
	}
	for n, text := range []string{"one", "two"} {
		if err := d.Print(t.Context(), page(s, 5, 7, n+1, text)); err != nil {
			t.Fatal(err)
		}
	}
	if err := d.Print(t.Context(), page(s, 5, 7, 2, "two")); err != nil {
		t.Errorf("a repeated unit: %v", err)
	}
	if err := d.Print(t.Context(), page(s, 4, 7, 3, "three")); !errors.Is(err, device.ErrStale) {
		t.Errorf("a stale token: %v", err)
	}
	if err := d.Print(t.Context(), page(s, 5, 8, 1, "x")); !errors.Is(err, device.ErrRefused) {
		t.Errorf("another attempt before the close: %v", err)
	}
	m, err := d.Close(t.Context(), device.Closing{Token: queue.Token{Term: 1, Index: 5}, Epoch: s.Epoch, Attempt: 7})
	if err != nil || m != (device.Mark{Attempt: 7, Copy: 1, Page: 2, Closed: true}) {
		t.Errorf("close: %+v, %v", m, err)
	}
	if err := d.Print(t.Context(), page(s, 5, 7, 3, "three")); !errors.Is(err, device.ErrRefused) {
		t.Errorf("after the close: %v", err)
	}
	if got := strings.Join(p.out(), " "); got != "one two" {
		t.Errorf("paper: %s", got)
	}
}

// Wherever the head is killed, its mark agrees with the paper, or says that the unit is unclear.
func TestKilledAtEveryStep(t *testing.T) {
	for _, sides := range []int{0, 1, 2} { // 0: not counted
		for _, step := range []string{"ready", "before", "after"} {
			t.Run(fmt.Sprintf("%s/sides=%d", step, sides), func(t *testing.T) {
				counts := sides > 0
				sheet := func(s device.State, index uint64, n int, text string) device.Unit {
					u := page(s, index, 7, n, text)
					u.Sides = sides
					return u
				}
				dir, left := t.TempDir(), t.TempDir()
				p := &fakePrinter{counts: counts, sides: sides}
				_, d := start(t, dir, p)
				s, err := d.Open(t.Context(), opening(5))
				if err != nil {
					t.Fatal(err)
				}
				if err := d.Print(t.Context(), sheet(s, 5, 1, "one")); err != nil {
					t.Fatal(err)
				}
				n := 0
				p.at = func(name string) error {
					if name == step {
						kill(t, dir, left)
						n = len(p.out())
					}
					return nil
				}
				// After Open, the attempt needs a new connection, and so calls Ready.
				if step == "ready" {
					if _, err := d.Open(t.Context(), opening(5)); err != nil {
						t.Fatal(err)
					}
				}
				if err := d.Print(t.Context(), sheet(s, 5, 2, "two")); err != nil {
					t.Fatal(err)
				}
				after := &fakePrinter{counts: counts, sides: sides, paper: p.out()[:n]}
				_, d2 := start(t, left, after)
				s2, err := d2.Open(t.Context(), opening(6))
				if err != nil {
					t.Fatal(err)
				}
				if m := s2.Mark; m.Attempt != 7 || m.Page > n || !m.Unclear && m.Page != n {
					t.Errorf("the mark says %+v, the paper has %d", m, n)
				}
				wantUnclear := step == "after" || step == "before" && !counts
				if s2.Mark.Unclear != wantUnclear {
					t.Errorf("unclear %v, want %v", s2.Mark.Unclear, wantUnclear)
				}
				if s2.Epoch != s.Epoch {
					t.Error("the epoch has changed")
				}
				err = d2.Print(t.Context(), sheet(s2, 6, s2.Mark.Page+1, "two"))
				if wantUnclear != errors.Is(err, device.ErrRefused) {
					t.Errorf("the next unit: %v", err)
				}
			})
		}
	}
}

// kill copies the files that a head leaves if it is killed now.
func kill(t *testing.T, from, to string) {
	for _, name := range []string{"head.db", "head.pem"} {
		b, err := os.ReadFile(filepath.Join(from, name))
		if err == nil {
			err = os.WriteFile(filepath.Join(to, name), b, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// A unit that the printer cut off is refused from then on. Closing its attempt keeps the mark unclear, so that the
// log can say so.
func TestCutOff(t *testing.T) {
	p := &fakePrinter{at: func(step string) error {
		if step == "after" {
			return fmt.Errorf("%w: reset", device.ErrUnclear)
		}
		return nil
	}}
	_, d := start(t, t.TempDir(), p)
	s, _ := d.Open(t.Context(), opening(5))
	if err := d.Print(t.Context(), page(s, 5, 7, 1, "one")); !errors.Is(err, device.ErrRefused) {
		t.Fatalf("cut off: %v", err)
	}
	if s, err := d.Open(t.Context(), opening(6)); err != nil || !s.Mark.Unclear {
		t.Fatalf("%+v, %v", s, err)
	}
	m, err := d.Close(t.Context(), device.Closing{Token: queue.Token{Term: 1, Index: 6}, Epoch: s.Epoch, Attempt: 7})
	if err != nil || !m.Closed {
		t.Fatalf("%+v, %v", m, err)
	}
	p.at = nil
	if err := d.Print(t.Context(), page(s, 6, 9, 1, "again")); err != nil {
		t.Errorf("a later attempt: %v", err)
	}
}

// When the printer is slow, the request ends with what the printer waits for, and the driver can repeat it.
func TestSlowPrinter(t *testing.T) {
	free := make(chan struct{})
	p := &fakePrinter{}
	p.at = func(step string) error {
		if step == "before" {
			<-free
		}
		return nil
	}
	dir := t.TempDir()
	s, d := start(t, dir, p)
	s.after = func(time.Duration) (<-chan time.Time, func()) {
		now := make(chan time.Time, 1)
		now <- time.Time{}
		return now, func() {}
	}
	state, err := d.Open(t.Context(), opening(5))
	if err != nil {
		t.Fatal(err)
	}
	s.waits("media-empty", "no paper")
	err = d.Print(t.Context(), page(state, 5, 7, 1, "one"))
	var trouble *device.Trouble
	if !errors.As(err, &trouble) || trouble.Reason != "media-empty" || !errors.Is(err, device.ErrUnreachable) {
		t.Errorf("while it waits: %v", err)
	}
	if _, err := d.Open(t.Context(), opening(6)); !errors.Is(err, device.ErrUnreachable) {
		t.Errorf("a new claim while a unit prints: %v", err)
	}
	close(free)
	for err = errors.New("not yet"); err != nil; {
		err = d.Print(t.Context(), page(state, 5, 7, 1, "one"))
		if err != nil && !errors.Is(err, device.ErrUnreachable) {
			t.Fatal(err)
		}
	}
	if got := p.out(); len(got) != 1 {
		t.Errorf("paper: %v", got)
	}
}

// A unit that waits for the printer must not print after its request has ended, or its attempt was closed.
func TestWaitingUnitIsDropped(t *testing.T) {
	for _, how := range []string{"closed", "opened", "given up"} {
		t.Run(how, func(t *testing.T) {
			waits := make(chan *task)
			p := &fakePrinter{}
			s, d := start(t, t.TempDir(), p)
			p.at = func(step string) error {
				if step == "before" { // the printer is refilled just after the unit was dropped
					s.mu.Lock()
					task := s.task
					s.mu.Unlock()
					waits <- task
					select {
					case <-task.stop:
					case <-time.After(time.Minute):
					}
				}
				return nil
			}
			state, err := d.Open(t.Context(), opening(5))
			if err != nil {
				t.Fatal(err)
			}
			ctx, giveUp := context.WithCancel(t.Context())
			defer giveUp()
			printed := make(chan error)
			go func() { printed <- d.Print(ctx, page(state, 5, 7, 1, "one")) }()
			task := <-waits
			switch how {
			case "closed":
				state.Mark, err = d.Close(t.Context(), device.Closing{Token: opening(5).Token, Epoch: state.Epoch, Attempt: 7})
			case "opened":
				state, err = d.Open(t.Context(), opening(6))
			default:
				giveUp()
			}
			<-task.done
			if result := <-printed; err != nil || result == nil || state.Mark.Unclear || len(p.out()) > 0 {
				t.Errorf("error %v, result of the unit %v, mark %+v, paper %v", err, result, state.Mark, p.out())
			}
		})
	}
}

func TestAuthentication(t *testing.T) {
	dir := t.TempDir()
	s, d := start(t, dir, new(fakePrinter))
	d.secret = "wrong"
	if _, err := d.Open(t.Context(), opening(5)); !errors.Is(err, device.ErrUnreachable) || !strings.Contains(err.Error(), "secret") {
		t.Errorf("a wrong secret: %v", err)
	}
	d.secret, d.pin = s.options.Secret, strings.Repeat("0", 64)
	_ = d.Release()
	if _, err := d.Open(t.Context(), opening(5)); err == nil || !strings.Contains(err.Error(), "pinned") {
		t.Errorf("another key than the pinned one: %v", err)
	}
	if _, err := NewServer("", Options{Dir: dir, Printer: new(fakePrinter), Secret: "s"}); err == nil || !strings.Contains(err.Error(), "another print agent") {
		t.Errorf("a second head in the directory: %v", err)
	}
}

// A head of another cluster says so, and prints nothing until it is adopted.
func TestAdopt(t *testing.T) {
	_, d := start(t, t.TempDir(), new(fakePrinter))
	if _, err := d.Open(t.Context(), opening(90)); err != nil {
		t.Fatal(err)
	}
	other := device.Opening{Token: queue.Token{Term: 1, Index: 2}, Cluster: "other"}
	s, err := d.Open(t.Context(), other)
	if err != nil || s.Cluster != "c" {
		t.Fatalf("%+v, %v", s, err)
	}
	other.Adopt = true
	if s, err = d.Open(t.Context(), other); err != nil || s.Cluster != "other" {
		t.Fatalf("adopted: %+v, %v", s, err)
	}
	if err := d.Print(t.Context(), page(s, 2, 3, 1, "one")); err != nil {
		t.Error(err)
	}
}

// A head that has printed for a log that is gone refuses a lower token and says which it has served. Adopted, it ends
// that epoch once.
func TestRenew(t *testing.T) {
	_, d := start(t, t.TempDir(), new(fakePrinter))
	old, err := d.Open(t.Context(), opening(900))
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Print(t.Context(), page(old, 900, 901, 1, "one")); err != nil {
		t.Fatal(err)
	}
	o := opening(7)
	s, err := d.Open(t.Context(), o)
	if !errors.Is(err, device.ErrStale) || s.High != old.High || s.Epoch != old.Epoch {
		t.Fatalf("%+v, %v", s, err)
	}
	o.Adopt, o.Renew = true, old.Epoch
	for range 2 {
		if s, err = d.Open(t.Context(), o); err != nil || s.Epoch == old.Epoch || s.High != o.Token {
			t.Fatalf("adopted: %+v, %v", s, err)
		}
		if err := d.Print(t.Context(), page(s, 7, 8, 1, "two")); err != nil {
			t.Fatal(err)
		}
	}
}

// A head that was killed in the first unit of an attempt does not print it again, under the same token or a new
// one, unless the printer's counter shows that nothing came out.
func TestKilledInTheFirstUnit(t *testing.T) {
	for _, counts := range []bool{false, true} {
		t.Run(fmt.Sprintf("counts=%v", counts), func(t *testing.T) {
			dir, left := t.TempDir(), t.TempDir()
			p := &fakePrinter{counts: counts}
			_, d := start(t, dir, p)
			s, err := d.Open(t.Context(), opening(5))
			if err != nil {
				t.Fatal(err)
			}
			for n := range 3 {
				if err := d.Print(t.Context(), page(s, 5, 7, n+1, "x")); err != nil {
					t.Fatal(err)
				}
			}
			p.at = func(name string) error {
				if name == "before" {
					kill(t, dir, left)
				}
				return nil
			}
			if err := d.Print(t.Context(), page(s, 5, 9, 1, "one")); err != nil {
				t.Fatal(err)
			}
			after := &fakePrinter{counts: counts, paper: p.out()[:3]}
			_, d = start(t, left, after)
			if err := d.Print(t.Context(), page(s, 5, 9, 1, "one")); !errors.Is(err, device.ErrRefused) {
				t.Errorf("under the same token: %v", err)
			}
			s, err = d.Open(t.Context(), opening(6))
			if err != nil {
				t.Fatal(err)
			}
			if !counts {
				if s.Mark != (device.Mark{Attempt: 9, Unclear: true}) {
					t.Errorf("the mark says %+v", s.Mark)
				}
				if err := d.Print(t.Context(), page(s, 6, 9, 1, "one")); !errors.Is(err, device.ErrRefused) {
					t.Errorf("under a new token: %v", err)
				}
				return
			}
			if s.Mark != (device.Mark{Attempt: 7, Copy: 1, Page: 3, Closed: true}) {
				t.Errorf("the mark says %+v", s.Mark)
			}
			if err := d.Print(t.Context(), page(s, 6, 9, 1, "one")); err != nil || len(after.out()) != 4 {
				t.Errorf("the counter has not moved, so the unit must print: %v, %d pages", err, len(after.out()))
			}
		})
	}
}
