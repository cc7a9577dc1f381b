package snmp

import (
	"maps"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/gosnmp/gosnmp"

	"printq/printer/reach"
	"printq/queue"
)

// A mib holds an int or a []byte for each object.
type mib map[string]any

func compareOIDs(a, b string) int {
	return slices.CompareFunc(strings.Split(a, "."), strings.Split(b, "."), func(a, b string) int {
		x, _ := strconv.Atoi(a)
		y, _ := strconv.Atoi(b)
		return x - y
	})
}

// answer turns a GetRequest or GetNextRequest into its response. In SNMPv1 one missing object fails the whole request.
func (m mib) answer(p *gosnmp.SnmpPacket) {
	oids, found := slices.SortedFunc(maps.Keys(m), compareOIDs), slices.Clone(p.Variables)
	next := p.PDUType == gosnmp.GetNextRequest
	p.PDUType = gosnmp.GetResponse
	for i, v := range p.Variables {
		at, exists := slices.BinarySearchFunc(oids, v.Name, compareOIDs)
		if next && exists {
			at++
		}
		if at == len(oids) || !next && !exists {
			p.Error, p.ErrorIndex = gosnmp.NoSuchName, uint8(i+1)
			return
		}
		found[i] = gosnmp.SnmpPDU{Name: oids[at], Type: gosnmp.OctetString, Value: m[oids[at]]}
		if _, isNumber := found[i].Value.(int); isNumber {
			found[i].Type = gosnmp.Integer
		}
	}
	p.Variables = found
}

// serve serves the objects on loopback until the test ends.
func (m mib) serve(t *testing.T) *Agent {
	t.Helper()
	m = maps.Clone(m)
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	t.Cleanup(func() { conn.Close(); serving.Wait() })
	serving.Go(func() {
		for buffer := make([]byte, 1500); ; {
			n, from, err := conn.ReadFrom(buffer)
			if err != nil {
				return
			}
			if p, err := new(gosnmp.GoSNMP).SnmpDecodePacket(buffer[:n]); err == nil {
				m.answer(p)
				response, _ := p.MarshalMsg()
				conn.WriteTo(response, from)
			}
		}
	})
	host, port, _ := net.SplitHostPort(conn.LocalAddr().String())
	agent, err := Take(host, url.Values{"snmp": {port}}, reach.Unlimited())
	if err != nil {
		t.Fatal(err)
	}
	return agent
}

func TestPrinting(t *testing.T) {
	for status, want := range map[int][2]bool{1: {}, 2: {}, 3: {false, true}, 4: {true, true}, 5: {true, true}} {
		if busy, known := (mib{hrPrinterStatus + ".1": status}).serve(t).Printing(t.Context()); [2]bool{busy, known} != want {
			t.Errorf("status %d: busy is %t, and known is %t", status, busy, known)
		}
	}
}

// poll serves the objects of an idle printer, and returns what an Agent makes of them.
func (m mib) poll(t *testing.T) *queue.Condition {
	t.Helper()
	m[hrPrinterStatus+".1"] = 3
	c, err := m.serve(t).ask(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return c
}
