package cluster

import (
	"errors"
	"fmt"
	"regexp"
	"slices"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

// alarms returns what needs a person, the gravest first. With merge, an alarm of several members is listed once.
func (s *status) alarms(merge bool) []string {
	return slices.Concat(s.memberAlarms(), linkAlarms(s.Cluster), s.siteAlarms(merge), s.workAlarms(), s.serverAlarms(), s.ownAlarms(merge))
}

// isDown reports whether nothing is heard of a member.
func isDown(v *api.Cluster, m api.Member) bool { return !m.Connected && !m.Running && m.ID != v.ID }

// memberAlarms names the members that are down. Only a cluster with a leader can replace one; and a member without a leader
// may itself be the one that is lost.
func (s *status) memberAlarms() (list []string) {
	v := s.Cluster
	var missing []uint64
	cure := "start what is down"
	for _, m := range v.Members {
		switch {
		case !isDown(v, m) || m.Leaving || slices.ContainsFunc(v.Members, func(o api.Member) bool { return o.Replaces == m.ID }):
		case v.Leader != 0 && m.Silent:
			list = append(list, fmt.Sprintf("member %d hangs, or has lost power or its network: restart or kill its process; "+
				"or if its machine or disk is lost, replace it: printq member replace %[1]d", m.ID))
		case v.Leader != 0:
			list = append(list, fmt.Sprintf("member %d is not connected to member %d: start it; or if its machine or disk is lost, "+
				"replace it: printq member replace %[1]d", m.ID, v.ID))
		default:
			missing = append(missing, m.ID)
			if m.Silent {
				cure = "restart what hangs or is down"
			}
		}
	}
	if len(missing) > 0 {
		list = append(list, fmt.Sprintf("member %d hears nothing from %s: %s, or check the network", v.ID, membersNamed(missing), cure))
	}
	return list
}

// linkAlarms names the members that run but do not reach each other.
func linkAlarms(v *api.Cluster) (list []string) {
	for _, m := range v.Members {
		var from, unreached []uint64 // who does not reach m, and whom m does not reach
		for _, l := range v.BrokenLinks {
			if l.To == m.ID && (m.CutOff || !memberOf(v, l.From).CutOff) {
				from = append(from, l.From)
			}
			if l.From == m.ID {
				unreached = append(unreached, l.To)
			}
		}
		inbound := fmt.Sprintf("%s cannot reach it at %s: check its --peer and the firewall", membersNamed(from), m.Peer)
		switch {
		case m.CutOff && len(from) > 0:
			list = append(list, fmt.Sprintf("member %d is cut off: %s", m.ID, inbound))
		case m.CutOff && len(unreached) > 0:
			list = append(list, fmt.Sprintf("member %d is cut off: it cannot reach %s: check the firewall", m.ID, membersNamed(unreached)))
		case m.CutOff:
			list = append(list, fmt.Sprintf("member %d is cut off: it runs, but has no contact with the leader: check its --peer and the firewall", m.ID))
		case len(from) > 0:
			list = append(list, fmt.Sprintf("member %d runs, but %s", m.ID, inbound))
		}
	}
	return list
}

// serverAlarms names the servers of --server that do not answer.
func (s *status) serverAlarms() (list []string) {
	members := s.Cluster.Members
	allUp := len(members) > 0 && !slices.ContainsFunc(members, func(m api.Member) bool { return isDown(s.Cluster, m) })
	// A member closes its HTTP port before its connections to the others, so a silent server may be a member that is stopping.
	allAnswered := !slices.ContainsFunc(members, func(m api.Member) bool {
		return !slices.ContainsFunc(s.views, func(v view) bool { return v.err == nil && v.ID == m.ID })
	})
	for _, v := range s.views {
		switch {
		case errors.Is(v.err, client.ErrNoServer) && allUp && !allAnswered:
			list = append(list, v.server+" does not answer: if its member is restarting, wait until it is back; "+
				"otherwise compare this address with the members' HTTP addresses")
		case errors.Is(v.err, client.ErrNoServer) && allUp && s.fromLogin:
			list = append(list, v.server+" does not answer, though all members are up: if it was replaced or removed, run printq login again")
		case errors.Is(v.err, client.ErrNoServer) && allUp:
			list = append(list, v.server+" does not answer, though all members are up: if it was replaced or removed, take it out of --server or PRINTQ_SERVER")
		case v.err != nil:
			list = append(list, fmt.Sprintf("%s: %s", v.server, cli.OneLine(v.err)))
		}
	}
	return list
}

// namesItsSubject matches the alarms that all members repeat about one of them. Naming those, too, would seem to blame them.
var namesItsSubject = regexp.MustCompile(`^(member \d+ (is unfit|stays leader|leads,|has the wrong time)|the clock of member|printer \S+ reset its)`)

// ownAlarms returns what the members say about themselves. They take turns, so that one with many alarms hides no other.
func (s *status) ownAlarms(merge bool) (list []string) {
	var texts []string
	owners := map[string][]uint64{}
	for turn, more := 0, true; more; turn++ {
		more = false
		for _, v := range s.views {
			if v.err != nil || turn >= len(v.Alarms) {
				continue
			}
			text := v.Alarms[turn]
			more = true
			if owners[text] == nil {
				texts = append(texts, text)
			}
			if !slices.Contains(owners[text], v.ID) { // it may be named twice in --server
				owners[text] = append(owners[text], v.ID)
			}
		}
	}
	for _, text := range texts {
		if merge && namesItsSubject.MatchString(text) {
			list = append(list, text)
			continue
		}
		if merge {
			list = append(list, membersNamed(owners[text])+": "+text)
			continue
		}
		for _, id := range owners[text] {
			list = append(list, fmt.Sprintf("member %d: %s", id, text))
		}
	}
	return list
}

// membersNamed returns "member 1" or "members 1, 2 and 3".
func membersNamed(ids []uint64) string {
	var names []string
	for _, id := range slices.Sorted(slices.Values(ids)) {
		names = append(names, fmt.Sprint(id))
	}
	if len(ids) == 1 {
		return "member " + names[0]
	}
	return "members " + cli.FirstNames(names, len(names))
}
