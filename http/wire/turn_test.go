package wire

import (
	"context"
	"fmt"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

func TestWaitForEarlierConnection(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		host         string
		bytes, times int
		pause        time.Duration
		least, most  time.Duration
	}{
		"silent":       {"a", 1, 1, time.Hour, 500 * ms, 500 * ms},
		"trickling":    {"a", 3, 1000, 100 * ms, 500 * ms, 510 * ms},
		"in transit":   {"a", 1460, 50, 300 * ms, 15 * time.Second, 15 * time.Second},
		"endless":      {"a", 1460, 1000, 100 * ms, maxDelay, maxDelay},
		"another host": {"b", 1460, 50, 300 * ms, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			var s Lines
			client, server := net.Pipe()
			earlier, later := s.Join(c.host, server), s.Join("a", nil)
			go func() {
				defer client.Close()
				for range c.times {
					time.Sleep(c.pause)
					client.Write(make([]byte, c.bytes))
				}
			}()
			go func() {
				defer earlier.Leave()
				for err := error(nil); err == nil; {
					_, err = earlier.Read(server, make([]byte, 4096))
				}
			}()
			began := time.Now()
			if err := later.Await(t.Context()); err != nil || time.Since(began) < c.least || time.Since(began) > c.most {
				t.Errorf("%s: waited %v, %v; want %v to %v", name, time.Since(began), err, c.least, c.most)
			}
			later.Leave()
			time.Sleep(2 * time.Hour)
			synctest.Wait()
			if len(s.lines) != 0 {
				t.Errorf("%s: %d lines remain", name, len(s.lines))
			}
		})
	}
}

func hasTurn(t *testing.T, p *Place) bool {
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	return p.Await(ctx) == nil
}

func TestIdleConnectionKeepsItsPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Lines
		client, server := net.Pipe()
		earlier, later := s.Join("a", server), s.Join("a", nil)
		go earlier.Write(server, []byte("x"))
		if !hasTurn(t, later) {
			t.Error("a client that does not read blocks the line")
		}
		io.CopyN(io.Discard, client, 1)
		synctest.Wait()
		if hasTurn(t, later) {
			t.Error("a busy connection was overtaken")
		}
	})
}

func TestBranch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Lines
		first, other, second := s.Join("a", nil), s.Join("a", nil), s.Join("a", nil)
		go second.Branch(t.Context(), "labels")
		go other.Branch(t.Context(), "office")
		synctest.Wait()
		first.Branch(t.Context(), "labels")
		synctest.Wait()
		if got := fmt.Sprint(hasTurn(t, first), hasTurn(t, other), hasTurn(t, second)); got != "true true false" {
			t.Errorf("turns: %s", got)
		}
	})
}

func TestTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Lines
		var offered [][]int
		first := s.Join("a", nil)
		for job := range 7 {
			p := s.Join("a", nil)
			if job != 3 { // which stays open
				p.Complete()
			}
			go func() {
				defer p.Leave()
				Together(t.Context(), p, job, job != 5, func(jobs []int) int {
					offered = append(offered, jobs)
					return min(len(jobs), 2)
				})
			}()
		}
		synctest.Wait()
		first.Leave()
		synctest.Wait()
		if got, want := fmt.Sprint(offered), "[[0 1 2 3] [2 3] [4 5] [6]]"; got != want {
			t.Errorf("offered %s, want %s", got, want)
		}
	})
}
