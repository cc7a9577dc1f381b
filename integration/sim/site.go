package sim

import (
	"fmt"
	"slices"
	"time"
)

// A site is a network that members reach only through the tunnels of its agent. The agent is the head of each fenced device
// there, and forwards the connections to the others.
type site struct {
	w    *World
	name string
	// On the agent's disk, beside the marks of its heads. It keeps a code until a member has answered it.
	key  string
	code *siteCode

	// The agent's process.
	down        bool
	incarnation int // counts processes
	joining     bool
	tunnels     [maxMembers]*tunnel

	// Current faults.
	cut     [maxMembers]int // by member: nothing gets through
	slow    int             // the line delays everything
	offline bool            // the line is down for long; unlike a cut, that outlasts heal
	closed  bool            // it never comes back
	inUnit  func()          // strikes in the next unit that a device gets

	// What the administrator knows.
	codes             []*siteCode
	inviting, removed bool // a code is on its way; the site is to stay removed for now
}

func newSite(w *World, number int) *site { return &site{w: w, name: fmt.Sprint("shop-", number)} }

// startSites starts the agents, their administrator, and the checks of sites.
func (w *World) startSites() {
	for _, s := range w.sites {
		s.run()
	}
	if len(w.sites) > 0 {
		w.after(w.between(0, time.Second), w.clients.attendSites)
		w.after(time.Second, w.watchSites)
	}
}

// place gives a new device its URI. Every network numbers its devices from the same address on, and uses free ones again.
func (w *World) place(t *tray) {
	t.uri = fmt.Sprint("tray:/t", t.number)
	if len(w.sites) == 0 || t.kind != Head && t.kind != Spooler {
		return
	}
	query := ""
	if n := w.plan.Places[t.number%len(w.plan.Places)]; n > 0 && !w.sites[n-1].closed {
		t.site, query = w.sites[n-1], "?site="+w.sites[n-1].name
	}
	format := map[DeviceKind]string{Head: "socket://192.168.1.%d:9100", Spooler: "ipp://192.168.1.%d/ipp/print"}[t.kind]
	for host := 50; t.address == "" || w.deviceAt(t.site, t.address) != nil; host++ {
		t.address = fmt.Sprintf(format, host)
	}
	t.uri = t.address + query
}

// deviceAt returns the device with an address at a site or, without a site, in the members' network. It returns nil if there is none.
func (w *World) deviceAt(s *site, address string) *tray {
	if i := slices.IndexFunc(w.trays, func(t *tray) bool { return t.site == s && t.address == address }); i >= 0 {
		return w.trays[i]
	}
	return nil
}

// heads returns the fenced devices of the site.
func (s *site) heads() []*tray {
	return slices.DeleteFunc(slices.Clone(s.w.trays), func(t *tray) bool { return t.site != s || t.head == nil })
}

// run is the agent's loop: it joins if it has a code, and dials each member to which it has no tunnel.
func (s *site) run() {
	s.w.after(s.w.between(100*time.Millisecond, time.Second), s.run)
	if s.down {
		return
	}
	if s.code != nil && !s.joining {
		s.join()
	}
	for _, m := range s.w.members {
		if t := s.tunnels[m.id]; s.key != "" && s.reaches(m) && (t == nil || !t.open() || t.key != s.key) {
			s.tunnels[m.id] = m.driver.admit(&tunnel{site: s, key: s.key, incarnation: s.incarnation})
		}
	}
}

// lineTo reports whether packets get through between the site and a member.
func (s *site) lineTo(m *member) bool {
	return !s.offline && (s.cut[m.id] <= 0 || s.w.healed) && !m.missesSite(s)
}

func (s *site) reaches(m *member) bool { return m.up && !m.paused && s.lineTo(m) }

// enrolled reports whether the log accepts the agent's key.
func (s *site) enrolled() bool {
	r := s.w.committed.state.Sites().ByName(s.name)
	return r != nil && s.key != "" && string(r.Key) == s.key && r.Cloned == 0
}

// away reports whether the site stays without a tunnel until somebody attends to it. The members' own network never does.
func (s *site) away() bool { return s != nil && (s.offline || !s.enrolled()) }

// takeSites moves the sites into the world of the next cluster. Only what is for good stays broken.
func (w *World) takeSites(before *World) {
	w.sites = before.sites
	for _, s := range w.sites {
		*s = site{w: w, name: s.name, key: s.key, code: s.code, codes: s.codes, offline: s.closed, closed: s.closed}
	}
}
