package sim

import (
	"errors"
	"strings"
	"time"

	"printq/printer"
	"printq/printer/device"
	"printq/queue"
	"printq/queue/queuepb"
)

const (
	// pingTimeout is how long a member keeps a silent tunnel. It is short, so that this happens often.
	pingTimeout = 5 * time.Second
	// tunnelGrace is how long after the end of a tunnel an operation waits for the next one.
	tunnelGrace = 5 * time.Second
)

// A tunnel is a connection from one process of an agent to one process of a member.
type tunnel struct {
	site        *site
	key         string
	incarnation int // of the agent
	driver      *simDriver
	name        string        // of the site, as the member has found it by the key
	heard       time.Duration // when the member last heard the agent
}

// A hub replaces sitehub.Hub: it has the tunnels of one process of a member.
type hub struct {
	sites   *queue.Sites
	tunnels map[string]*tunnel
	// missing is since when an enrolled site has had no tunnel.
	missing map[string]time.Duration
}

// open reports whether both ends still have the tunnel.
func (t *tunnel) open() bool {
	m := t.driver.m
	return m.up && m.driver == t.driver && t.driver.hub.tunnels[t.name] == t && t.incarnation == t.site.incarnation
}

// carry delivers a request or an answer after a delay. Without a tunnel, the device is in the members' network. What meets a cut
// is lost, or arrives when the line is back, even if the member has given the tunnel up by then.
func (w *World) carry(t *tunnel, delay time.Duration, do func()) {
	if t == nil {
		w.after(delay, do)
		return
	}
	if delay += w.between(5*time.Millisecond, 60*time.Millisecond); t.site.slow > 0 && !w.healed {
		delay += w.between(0, 3*time.Second)
		w.counts.add("site: delayed on a slow line")
	}
	w.after(delay, func() {
		switch {
		case t.incarnation != t.site.incarnation:
			w.counts.add("site: lost with its agent")
		case t.site.lineTo(t.driver.m):
			do()
		case t.site.offline || w.oneIn(8):
			w.counts.add("site: lost on a cut line")
		default:
			w.carry(t, w.between(0, 2*time.Second), do)
		}
	})
}

// admit takes a tunnel if the log knows its key, and wakes the devices of its site. Otherwise it returns nil.
func (s *simDriver) admit(t *tunnel) *tunnel {
	r := s.hub.sites.ByKey([]byte(t.key))
	if r == nil || r.Cloned != 0 {
		s.w.counts.add("site: tunnel refused")
		return nil
	}
	s.dropTunnel(s.hub.tunnels[r.Name])
	t.driver, t.name, t.heard = s, r.Name, s.w.now
	s.hub.tunnels[t.name] = t
	delete(s.hub.missing, t.name)
	s.w.trace.logf(s.w.now, "m%d has a tunnel to %s", s.m.id, t.name)
	s.post(func() {
		for _, id := range s.deviceIDs() {
			if h := s.handlers[id]; queue.SiteOf(h.drive.URI) == t.name {
				s.wake(h)
			}
		}
	})
	return t
}

func (s *simDriver) wake(h *deviceHandler) {
	asleep, waited := h.asleep, h.waitsForSite
	h.core.Wake()
	s.step(h)
	s.checkWake(h, asleep, waited)
}

// dropTunnel closes a tunnel, if there is one. The operations that use it fail.
func (s *simDriver) dropTunnel(t *tunnel) {
	if t == nil || s.hub.tunnels[t.name] != t {
		return
	}
	delete(s.hub.tunnels, t.name)
	s.hub.missing[t.name] = s.w.now
	s.w.trace.logf(s.w.now, "m%d loses its tunnel to %s", s.m.id, t.name)
	for _, id := range s.deviceIDs() {
		h := s.handlers[id]
		if x := h.current; x != nil && x.tunnel == t {
			s.w.counts.add("site: tunnel ends under an operation")
			s.post(func() { s.finish(h, x, printer.Result{ID: x.op.ID, Err: errSilent}) })
		}
	}
}

// sitesChanged closes the tunnels whose keys the log no longer accepts.
func (s *simDriver) sitesChanged(sites *queue.Sites) {
	before := s.hub.sites
	s.hub.sites = sites
	for _, old := range before.All() {
		if t, r := s.hub.tunnels[old.Name], sites.ByName(old.Name); t != nil && (string(r.GetKey()) != t.key || r.Cloned != 0) {
			s.dropTunnel(t)
		}
	}
}

// watchTunnels closes silent tunnels. At the leader, it also proposes which sites are absent or back.
func (s *simDriver) watchTunnels() {
	s.m.after(500*time.Millisecond, s.watchTunnels)
	w, news := s.w, &queuepb.ObserveSites{}
	for _, r := range s.hub.sites.All() {
		t := s.hub.tunnels[r.Name]
		since, missed := s.hub.missing[r.Name]
		switch {
		case t != nil && t.open() && t.site.lineTo(s.m):
			if t.heard = w.now; r.AbsentSince != 0 {
				news.Back = append(news.Back, r.Name)
			}
		case t != nil:
			if w.now-t.heard > pingTimeout {
				s.dropTunnel(t)
			}
		case !missed || r.Joined == 0:
			s.hub.missing[r.Name] = w.now
		case r.AbsentSince == 0 && w.now-max(since, s.m.leadingSince) >= w.plan.AbsentAfter:
			news.Absent, news.Since = append(news.Absent, r.Name), s.m.instant().Wall.Add(since-w.now).UnixNano()
		}
	}
	if s.term != 0 && len(news.Absent)+len(news.Back) > 0 {
		s.decide(s.term, &queuepb.Command{Body: &queuepb.Command_ObserveSites{ObserveSites: news}})
	}
}

// awaitsTunnel reports whether an operation waits for the site of its device to reconnect.
func (s *simDriver) awaitsTunnel(h *deviceHandler) bool {
	since, missed := s.hub.missing[queue.SiteOf(h.drive.URI)]
	return missed && s.w.now < since+tunnelGrace
}

// awaitsLine reports whether the first unit of an attempt waits for a silent agent. Half do not, as after a recent answer.
func (s *simDriver) awaitsLine(h *deviceHandler, x *execution) bool {
	t := s.hub.tunnels[queue.SiteOf(h.drive.URI)]
	return t != nil && x.op.Unit.First && x.op.ID%2 == 0 && (!t.open() || !t.site.lineTo(s.m))
}

// findTunnel gives an operation the tunnel that the URI of its device asks for, if it asks for one.
func (s *simDriver) findTunnel(h *deviceHandler, x *execution) error {
	name := queue.SiteOf(h.drive.URI)
	if name == "" {
		return nil
	}
	if x.tunnel = s.hub.tunnels[name]; x.tunnel == nil {
		return errSilent
	}
	address, _, _ := strings.Cut(h.drive.URI, "?")
	s.checkAddress(h, s.w.deviceAt(x.tunnel.site, address))
	s.noteLeaves(x)
	return nil
}

// blameSite replaces the error of an operation whose device is at a site without a tunnel, as printer.Driver does.
func (s *simDriver) blameSite(h *deviceHandler, err error) error {
	name := queue.SiteOf(h.drive.URI)
	if h.waitsForSite = name != "" && s.hub.tunnels[name] == nil && errors.Is(err, device.ErrUnreachable); h.waitsForSite {
		return &device.Trouble{Reason: queue.WaitsForSite, Detail: "site " + name + " is not connected"}
	}
	return err
}
