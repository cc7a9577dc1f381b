package node

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"

	"printq/queue"
)

// A cluster is formed once:
//
//	each member   makes a key, stores it, and tells it to whoever probes, with the list of members that it was given
//	the lowest    waits until every member of the list has answered that it is new and was given the same list. Then it
//	              draws the cluster's id and writes its manifest, with the public keys of all: the birth record
//	the others    wait until a member shows them a birth record that has their own key under their id
//
// So a member whose disk was wiped later is refused: its new key is in no record. If it came back as if nothing had
// happened, it could vote a second time in a term and forget what it had acknowledged. It has to be replaced by a member
// with a new id, which joins the running cluster (see Join).

// ErrWiped: the data directory was emptied after the cluster was formed.
var ErrWiped = errors.New("this member's data directory was emptied")

// errMembers: the members were given different --cluster lists.
var errMembers = errors.New("members disagree on --cluster")

// A probe is what a member says about itself to others that form a cluster.
type probe struct {
	Member  uint64            `json:"member"`
	Key     []byte            `json:"key"` // public
	Members map[uint64]string `json:"members"`
	// The newest cluster version that the member's program supports.
	Version uint32 `json:"version,omitempty"`
	// The log that it has from da0f913, until that is converted.
	Legacy legacyLog `json:"legacy,omitzero"`
	// Set once the member has a manifest. Members that joined later do not have the birth record.
	Cluster string `json:"cluster,omitempty"`
	Birth   birth  `json:"birth,omitzero"`
	// The cluster that the member was restored from.
	Succeeds string `json:"succeeds,omitempty"`

	// Why the member gave no answer, if an administrator has to mend it.
	refusal string
}

func (p *probe) encode() []byte {
	b, err := json.Marshal(p)
	if err != nil {
		panic(err) // plain fields only
	}
	return b
}

func decodeProbe(b []byte) (*probe, error) {
	p := new(probe)
	return p, json.Unmarshal(b, p)
}

// probe returns what a member with this manifest answers.
func (m *manifest) probe() *probe {
	return &probe{Member: m.Member, Members: m.Birth.Members, Cluster: m.Cluster, Birth: m.Birth, Succeeds: m.Succeeds}
}

// decide returns the manifest that follows from the other members' answers, or what this member waits for.
func (p *probe) decide(answers map[uint64]*probe) (m *manifest, waiting string, err error) {
	if running := oldest(answers); running != nil {
		return p.join(running)
	}
	keys, version := map[uint64][]byte{p.Member: p.Key}, p.Version
	var silent []string
	for _, id := range slices.Sorted(maps.Keys(p.Members)) {
		switch a := answers[id]; {
		case id == p.Member:
		case a == nil:
			silent = append(silent, fmt.Sprintf("member %d (%s)", id, p.Members[id]))
		case a.refusal != "":
			silent = append(silent, fmt.Sprintf("member %d (%s: %s)", id, p.Members[id], a.refusal))
		case a.Member != id:
			return nil, "", fmt.Errorf("%w: %s is member %d, not %d", errMembers, p.Members[id], a.Member, id)
		case a.Version < queue.OldestVersion:
			return nil, fmt.Sprintf("member %d runs a release older than %s: start it with this release", id, queue.OldestRelease), nil
		case a.Legacy.Cluster != p.Legacy.Cluster:
			return nil, p.otherOrigin(a), nil
		case !maps.Equal(a.Members, p.Members):
			return nil, fmt.Sprintf("member %d was given another --cluster list (%s, not %s): start all members with the same one",
				id, formatMembers(a.Members), formatMembers(p.Members)), nil
		default:
			keys[id], version = a.Key, min(version, a.Version)
		}
	}
	if len(silent) > 0 {
		return nil, "waiting to hear from " + strings.Join(silent, ", ") + " to form the cluster", nil
	}
	if founder := p.founder(answers); founder != p.Member {
		return nil, fmt.Sprintf("waiting for member %d to form the cluster", founder), nil
	}
	birth := birth{Members: p.Members, Keys: keys, Version: version, Converted: p.Legacy}
	return &manifest{Format: manifestFormat, Cluster: cmp.Or(p.Legacy.Cluster, randomHex(8)), Member: p.Member, Birth: birth}, "", nil
}

// founder returns the member that forms the cluster: the one with the newest log of da0f913, and of equals the lowest.
func (p *probe) founder(answers map[uint64]*probe) uint64 {
	all := append(slices.Collect(maps.Values(answers)), p)
	return slices.MinFunc(all, func(a, b *probe) int {
		return cmp.Or(b.Legacy.compare(a.Legacy), cmp.Compare(a.Member, b.Member))
	}).Member
}

// oldest returns the answer of a member that belongs to a cluster, if possible of one that has its birth record.
func oldest(answers map[uint64]*probe) (found *probe) {
	for _, id := range slices.Sorted(maps.Keys(answers)) {
		if a := answers[id]; a.Cluster != "" && (found == nil || found.Birth.Keys == nil) {
			found = a
		}
	}
	return found
}

// join accepts another member's birth record if this member is in it.
func (p *probe) join(other *probe) (*manifest, string, error) {
	if p.Legacy.Cluster != "" {
		if err := p.checkConverted(other); err != nil {
			return nil, "", err
		}
	}
	key, ok := other.Birth.Keys[p.Member]
	switch {
	case !ok && other.Birth.Keys != nil:
		return nil, "", fmt.Errorf("cluster %s was formed without member %d: to add one, run `printq member add` on a machine of the cluster, "+
			"and start this one with the line that it prints", other.Cluster, p.Member)
	case !bytes.Equal(key, p.Key):
		return nil, "", fmt.Errorf("%w, and cluster %s is running. If the old directory still exists, start with that one. If not, run "+
			"`printq member replace %d` on a machine of another member, and start this one with the line that it prints", ErrWiped, other.Cluster, p.Member)
	}
	return &manifest{Format: manifestFormat, Cluster: other.Cluster, Member: p.Member, Birth: other.Birth}, "", nil
}

// checkMembers checks the --cluster list that a new member was given.
func checkMembers(id uint64, members map[uint64]string) error {
	if len(members) == 0 {
		return errors.New("the data directory is empty. To join a running cluster, or to replace a member that has lost its disk, " +
			"run `printq member add` or `printq member replace N` on a machine of the cluster, and start this one with the line that it prints. " +
			"To form a new cluster, give all members the same list, such as --cluster 1=HOST:8632,2=HOST:8632,3=HOST:8632 (a list of one makes a cluster of one)")
	}
	if _, ok := members[id]; !ok {
		return fmt.Errorf("member %d is not in --cluster: the list must name this member as well", id)
	}
	seen := map[string]uint64{}
	for _, m := range slices.Sorted(maps.Keys(members)) {
		if _, _, err := net.SplitHostPort(members[m]); err != nil || m == 0 {
			return fmt.Errorf("--cluster: member %d at %q: want ID=HOST:PORT with an id from 1", m, members[m])
		}
		if other, twice := seen[members[m]]; twice {
			return fmt.Errorf("--cluster: members %d and %d have the same address %s", other, m, members[m])
		}
		seen[members[m]] = m
	}
	return nil
}

// CheckMembers returns the error that Run would return for these Options.ID and Options.Members and an empty directory.
func CheckMembers(id uint64, members map[uint64]string) error { return checkMembers(id, members) }

// formatMembers writes a list of members as --cluster has it.
func formatMembers(members map[uint64]string) string {
	var items []string
	for _, id := range slices.Sorted(maps.Keys(members)) {
		items = append(items, fmt.Sprintf("%d=%s", id, members[id]))
	}
	return strings.Join(items, ",")
}

// A Newborn is a member without a manifest, for simulations: it decides as bootstrap does, and does no I/O.
type Newborn struct{ self *probe }

// NewNewborn returns a member that was given a list of members and made a key.
func NewNewborn(id uint64, members map[uint64]string, key string) *Newborn {
	return &Newborn{&probe{Member: id, Members: members, Key: []byte(key), Version: queue.Version}}
}

// Probe returns what the member answers to a probe.
func (b *Newborn) Probe() []byte { return b.self.encode() }

// Decide takes the answers of the members that gave one. If the member now belongs to a cluster, it returns what it
// answers from now on; otherwise what it waits for. An error means that the member must not start.
func (b *Newborn) Decide(answers map[uint64][]byte) (born []byte, waiting string, err error) {
	heard := map[uint64]*probe{}
	for id, answer := range answers {
		if p, err := decodeProbe(answer); err == nil {
			heard[id] = p
		}
	}
	m, waiting, err := b.self.decide(heard)
	if m == nil {
		return nil, waiting, err
	}
	return m.probe().encode(), "", nil
}
