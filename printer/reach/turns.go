package reach

import "sync"

// turns records which name of a printer is using its address.
type turns struct {
	mu    sync.Mutex // guards taken and its values
	taken map[string]*turn
}

type turn struct {
	name  string
	users int
	over  chan struct{}
}

// TakeTurn keeps other names of a resolved address from taking it until release is called, which may be done more than once.
// If another name has the address, release is nil, and over is closed when that turn ends.
func (p *Policy) TakeTurn(address, name string) (release func(), holder string, over <-chan struct{}) {
	all := &p.turns
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.taken == nil {
		all.taken = map[string]*turn{}
	}
	t := all.taken[address]
	if t == nil {
		t = &turn{name: name, over: make(chan struct{})}
		all.taken[address] = t
	} else if t.name != name {
		return nil, t.name, t.over
	}
	t.users++
	return sync.OnceFunc(func() {
		all.mu.Lock()
		defer all.mu.Unlock()
		if t.users--; t.users == 0 {
			delete(all.taken, address)
			close(t.over)
		}
	}), name, t.over
}
