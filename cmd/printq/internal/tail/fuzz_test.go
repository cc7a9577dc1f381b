package tail

import (
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/client"
)

// replay reads the log from a server that answers with body once.
func replay(body []byte, each func(client.Line) error) error {
	bodies := make(chan []byte, 1)
	bodies <- body
	close(bodies)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Write(<-bodies) }))
	defer s.Close()
	c, err := client.New(s.URL, time.Minute)
	if err != nil {
		return err
	}
	return c.Tail(context.Background(), client.TailOptions{From: 1}, each)
}

// verified returns the lines of an answer that a reader accepts as the log.
func verified(body []byte) (lines []string) {
	var chain Chain
	_ = replay(body, func(l client.Line) error {
		if err := chain.Add(l); err != nil {
			return err
		}
		lines = append(lines, string(l.JSON))
		return nil
	})
	return lines
}

// FuzzVerify checks the chain against a second implementation of its rule, whatever a server sends, and that a log with one
// changed byte verifies at most up to that byte.
func FuzzVerify(f *testing.F) {
	whole := strings.Join(chain(5), "\n") + "\n{\"bookmark\":5}\n"
	f.Add([]byte(whole), uint16(0), byte(0))
	f.Add([]byte(whole[:300]), uint16(17), byte(1))
	f.Add([]byte(`{"seq":1,"hash":"`+Start+"\"}\n"), uint16(400), byte(0x20))
	f.Add([]byte("{\"problem\":{\"status\":410}}\n{\"bookmark\":18446744073709551615}\nx"), uint16(701), byte(0x80))
	f.Fuzz(func(t *testing.T, body []byte, at uint16, flip byte) {
		prev := Start
		for i, line := range verified(body) {
			rest, hash, found := strings.Cut(line, `,"hash":"`)
			if strings.Count(line, `,"hash":"`) > 1 {
				break // only the last one is the hash
			}
			if !found || !strings.HasSuffix(hash, `"}`) {
				if i == 0 {
					break // the log does not begin with the first line
				}
				t.Fatalf("accepted a line without a hash: %s", line)
			}
			hash = strings.TrimSuffix(hash, `"}`)
			if sum := fmt.Sprintf("%x", sha256.Sum256([]byte(prev+rest+"}"))); sum != hash && (i > 0 || strings.Contains(line, `"seq":1,`)) {
				t.Fatalf("line %d has hash %s: %s", i, sum, line)
			}
			prev = hash
		}
		broken := []byte(whole)
		broken[int(at)%len(broken)] ^= flip
		lines, want := verified(broken), chain(5)
		if len(lines) > 0 && !strings.Contains(lines[0], `"seq":1,`) {
			return // the change made the log begin at another line, whose hash cannot be checked
		}
		if !slices.Equal(lines, want[:min(len(lines), len(want))]) {
			t.Fatalf("accepted byte %d changed by %x: %q", int(at)%len(broken), flip, lines)
		}
	})
}
