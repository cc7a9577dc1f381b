package ipp

import (
	"slices"
	"strings"
	"testing"

	"printq/http/nodetest"
)

func TestTXT(t *testing.T) {
	h, err := New(Options{Node: newNode("office.2"), Access: nodetest.Open(newNode())})
	if err != nil {
		t.Fatal(err)
	}
	p, err := h.node.Printer("office.2")
	if err != nil {
		t.Fatal(err)
	}
	record := h.TXT(p, "a-printq-8631.local:8631", false, false)
	for _, want := range []string{
		"txtvers=1", "rp=ipp/print/office.2", "adminurl=http://a-printq-8631.local:8631/v1/printers/office.2",
		"UUID=" + strings.TrimPrefix(uuid(h.node.Cluster().Cluster, "printer", "office.2"), "urn:uuid:"), "Color=T", "Copies=T", "air=none",
	} {
		if !slices.Contains(record, want) {
			t.Errorf("%q is missing from %q", want, record)
		}
	}
	keys := map[string]bool{}
	for _, s := range record {
		key, value, _ := strings.Cut(s, "=")
		if keys[key] || len(s) > maxTXT || value == "" && key != "note" {
			t.Errorf("%q is empty, too long or a repeated key", s)
		}
		keys[key] = true
	}
	for _, key := range []string{"pdl", "URF"} {
		if !keys[key] {
			t.Errorf("%s is missing", key)
		}
	}
	if keys["mopria-certified"] {
		t.Error("the record claims a certificate that printq does not have")
	}
	// The path is the same with and without TLS.
	for _, secure := range []bool{false, true} {
		if record := h.TXT(p, "a-printq-8631.local:8631", secure, true); !slices.Contains(record, "rp=ipp/print/office.2") || !slices.Contains(record, "air=username,password") {
			t.Errorf("with secure %v the record is %q", secure, record)
		}
	}
}
