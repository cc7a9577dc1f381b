package access

import (
	"context"
	"sync"
	"time"

	"printq/internal/wait"
	"printq/queue"
)

// maxAnswers is the number of answers of one kind that a member keeps.
const maxAnswers = queue.MaxPeople

// answers keeps what the directory has said, and sees to it that each question is asked by one goroutine at a time. The zero value
// is ready to use.
type answers[K comparable, V any] struct {
	mu    sync.Mutex // guards byKey
	byKey map[K]*answer[V]
}

// An answer is what the directory has said, or is about to say.
type answer[V any] struct {
	asked time.Time
	last  V             // the answer before this one
	done  chan struct{} // closed when the fields below are set
	value V
	until time.Time
}

// get returns the current answer for a key. If there is none, it calls ask with the last one, or else with initial, in a goroutine
// that ends within directoryTimeout. That way a client that gives up does not cancel the question for others.
func (m *answers[K, V]) get(key K, initial V, ask func(ctx context.Context, last V) (V, time.Duration)) *answer[V] {
	m.mu.Lock()
	defer m.mu.Unlock()
	old := m.byKey[key]
	if old != nil && !old.isStale() {
		return old
	}
	a := &answer[V]{asked: time.Now(), last: initial, done: make(chan struct{})}
	if old != nil {
		a.last = old.value
	}
	m.store(key, a)
	go func() {
		defer close(a.done)
		ctx, cancel := context.WithTimeout(context.Background(), directoryTimeout)
		defer cancel()
		value, keep := ask(ctx, a.last)
		a.value, a.until = value, time.Now().Add(keep)
	}()
	return a
}

// set stores an answer that was obtained in another way.
func (m *answers[K, V]) set(key K, value V, keep time.Duration) {
	a := &answer[V]{done: make(chan struct{}), value: value, until: time.Now().Add(keep)}
	close(a.done)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.store(key, a)
}

// forget drops an answer, unless it has been replaced.
func (m *answers[K, V]) forget(key K, a *answer[V]) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.byKey[key] == a {
		delete(m.byKey, key)
	}
}

// store adds an answer. If there are too many, any other one makes room: that costs one more question.
func (m *answers[K, V]) store(key K, a *answer[V]) {
	if m.byKey == nil {
		m.byKey = map[K]*answer[V]{}
	}
	for other := range m.byKey {
		if len(m.byKey) < maxAnswers {
			break
		}
		delete(m.byKey, other)
	}
	m.byKey[key] = a
}

func (a *answer[V]) isStale() bool { return wait.Closed(a.done) && !time.Now().Before(a.until) }

// await returns the answer, or the last one if it has not come within a time after it was asked for.
func (a *answer[V]) await(ctx context.Context, within time.Duration) V {
	if !wait.Closed(a.done) {
		ctx, cancel := context.WithDeadline(ctx, a.asked.Add(within))
		defer cancel()
		select {
		case <-a.done:
		case <-ctx.Done():
			return a.last
		}
	}
	return a.value
}
