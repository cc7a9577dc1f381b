package node

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"printq/queue"
)

// legacyProbes returns what members 1, 2, … answer when they have these logs of da0f913.
func legacyProbes(logs ...legacyLog) map[uint64]*probe {
	probes, members := map[uint64]*probe{}, map[uint64]string{}
	for i, l := range logs {
		id := uint64(i + 1)
		members[id] = fmt.Sprintf("127.0.0.1:%d", id)
		probes[id] = &probe{Version: queue.Version, Member: id, Members: members, Key: []byte{byte(id)}, Legacy: l}
	}
	return probes
}

func TestTheNewestLogIsConverted(t *testing.T) {
	for _, c := range []struct {
		logs []legacyLog
		want uint64 // 0: nobody forms a cluster
	}{
		{[]legacyLog{{"c", 2, 9}, {"c", 2, 9}, {"c", 2, 9}}, 1},
		{[]legacyLog{{"c", 2, 8}, {"c", 2, 9}, {"c", 2, 9}}, 2},
		{[]legacyLog{{"c", 2, 20}, {"c", 2, 9}, {"c", 3, 10}}, 3},
		{[]legacyLog{{}, {"c", 2, 9}, {"c", 2, 9}}, 0},
		{[]legacyLog{{"c", 2, 9}, {"c", 2, 9}, {"other", 5, 50}}, 0},
	} {
		probes := legacyProbes(c.logs...)
		for id, p := range probes {
			m, waiting, err := p.decide(probes)
			if err != nil || (m != nil) != (id == c.want) || m != nil && (m.Cluster != "c" || m.Birth.Converted != p.Legacy) {
				t.Errorf("%v: member %d decides %+v, %q, %v; want member %d to convert", c.logs, id, m, waiting, err, c.want)
			}
		}
	}
}

func TestOldDataIsOnlyGivenUpForAllOfIt(t *testing.T) {
	probes := legacyProbes(legacyLog{"c", 2, 9}, legacyLog{"c", 2, 8})
	founder, _, _ := probes[1].decide(probes)
	for refusal, change := range map[string]func(*probe){
		"":                            func(*probe) {},
		"lacks the newer jobs":        func(p *probe) { p.Legacy.Index = 10 },
		"without this data directory": func(p *probe) { p.Key = []byte("another") },
		"another cluster":             func(p *probe) { p.Legacy.Cluster = "other" },
	} {
		p := *probes[2]
		change(&p)
		m, _, err := p.decide(map[uint64]*probe{1: founder.probe()})
		if (m != nil) != (refusal == "") || !strings.Contains(fmt.Sprint(err), refusal) {
			t.Errorf("got %+v, %v; want the refusal %q", m, err, refusal)
		}
	}
}

func TestMembersThatMayConvert(t *testing.T) {
	list := func(n int) map[uint64]string { return legacyProbes(make([]legacyLog, n)...)[1].Members }
	for old, least := range map[int]int{1: 1, 2: 2, 3: 2, 4: 4, 5: 4} {
		m := &manifest{Member: 1, Birth: birth{Members: list(old)}}
		for n := 1; n <= old+1; n++ {
			if err := checkConverting(1, list(n), m); (err == nil) != (least <= n && n <= old) {
				t.Errorf("%d of %d members: %v", n, old, err)
			}
		}
		if checkConverting(2, list(old), m) == nil {
			t.Errorf("member 2 of %d may convert the directory of member 1", old)
		}
	}
}

// Nothing but the conversion may read the records of da0f913: it would take their fields for others.
func TestLegacyManifestIsRefused(t *testing.T) {
	d := &dir{path: t.TempDir()}
	if err := d.replace("MANIFEST", []byte(`{"format": 1, "member": 2, "birth": {"nonces": {"2": "00"}}}`)); err != nil {
		t.Fatal(err)
	}
	if _, err := d.manifest(); !errors.Is(err, errLegacy) {
		t.Errorf("got %v, want errLegacy", err)
	}
	if known, err := Identify(d.path); known.Member != 2 || err != nil {
		t.Errorf("identified %+v, %v", known, err)
	}
}
