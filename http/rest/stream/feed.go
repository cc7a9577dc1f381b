package stream

import (
	"context"
	"sort"
	"sync"
	"time"

	"printq/internal/wait"
	"printq/queue"
)

// feedLines is the minimum number of recent lines that a feed keeps.
const feedLines = 4096

// A feed shares new log lines among all tails, so that each line is read from the node once. It runs while it has
// subscribers: the first one starts it, and the last one stops it and waits until it has ended.
type feed struct {
	node Node

	mu          sync.Mutex // guards the fields below; never held while waiting
	subscribers int
	stop        context.CancelFunc
	done        chan struct{} // closed when run has returned
	// The most recent lines, none left out. Tails read the array without holding mu, so it is only appended to.
	recent []queue.Line
	// Closed and replaced when there are new lines or err is set.
	changed chan struct{}
	err     error // why the feed has ended
}

// subscribe makes sure that the feed runs until unsubscribe is called.
func (f *feed) subscribe() (unsubscribe func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.subscribers++
	if f.subscribers == 1 {
		ctx, stop := context.WithCancel(context.Background())
		f.stop, f.done = stop, make(chan struct{})
		f.recent = nil
		f.changed = make(chan struct{})
		f.err = nil
		go f.run(ctx, f.node.BriefStats().Lines+1, f.done)
	}
	return f.unsubscribe
}

func (f *feed) unsubscribe() {
	f.mu.Lock()
	f.subscribers--
	last, done := f.subscribers == 0, f.done
	if last {
		f.stop()
	}
	f.mu.Unlock()
	if last {
		<-done
	}
}

// run publishes the lines from seq next on until ctx ends or the node fails.
func (f *feed) run(ctx context.Context, next uint64, done chan struct{}) {
	defer close(done)
	for {
		err := f.node.WaitLines(ctx, next)
		var lines []queue.Line
		if err == nil {
			lines, err = f.node.Lines(next, linesAtOnce)
		}
		if err == nil {
			err = ctx.Err()
		}
		subscribers := f.publish(done, lines, err)
		if err != nil {
			return
		}
		if len(lines) > 0 {
			next = lines[len(lines)-1].Seq + 1
		}
		pause(ctx, subscribers)
	}
}

// pause lets lines accumulate when there are many subscribers. Writing every line to a thousand clients by itself would
// cost more than everything else that happens to it.
func pause(ctx context.Context, subscribers int) {
	if subscribers <= 16 {
		return
	}
	_ = wait.Sleep(ctx, time.Duration(subscribers)*20*time.Microsecond)
}

// publish adds lines on behalf of the run that done belongs to, and returns the number of subscribers.
func (f *feed) publish(done chan struct{}, lines []queue.Line, err error) (subscribers int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.done != done {
		return 0 // this run was stopped, and a new subscriber has started another
	}
	if len(f.recent) >= 2*feedLines {
		f.recent = append(make([]queue.Line, 0, 3*feedLines), f.recent[len(f.recent)-feedLines:]...)
	}
	f.recent = append(f.recent, lines...)
	f.err = err
	close(f.changed)
	f.changed = make(chan struct{})
	return f.subscribers
}

// lines returns the recent lines from seq on. If it returns none, the caller must ask the node. If the node has none
// either, more is closed once that may have changed.
func (f *feed) lines(seq uint64) (lines []queue.Line, more <-chan struct{}, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if n := len(f.recent); n > 0 && f.recent[0].Seq <= seq && seq <= f.recent[n-1].Seq {
		i := sort.Search(n, func(i int) bool { return f.recent[i].Seq >= seq })
		return f.recent[i:n:n], f.changed, nil
	}
	return nil, f.changed, f.err
}

// Followers returns the number of log streams that follow new lines.
func (h *Handler) Followers() int {
	h.feed.mu.Lock()
	defer h.feed.mu.Unlock()
	return h.feed.subscribers
}
