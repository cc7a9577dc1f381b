package legacy

import (
	"bytes"
	"slices"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"printq/queue"
	"printq/queue/queuepb"
)

// Whole directories are tested in integration/compat. These tests cover what its frozen data does not have.

func TestReword(t *testing.T) {
	for _, c := range []struct {
		line, user, want string
		exact            bool
	}{
		{`{"type":"part","state":"held","bytes":1,"for":"ada","hash":"0"}`, "", `{"type":"part","state":"held","user":"ada","bytes":1}`, true},
		{
			`{"type":"reprint","name":"<&>","of":1,"from_page":2,"for":"bo","hash":"0"}`, "a\\\t",
			`{"type":"reprint","name":"<&>","user":"a\\\u0009","of":1,"from":2,"by":"bo"}`, true,
		},
		{`{"type":"void","why":"wrong-term","hash":"0"}`, "", `{"type":"void","why":"wrong-term"}`, false},
		{`{"type":"resume","doubt":{"why":"cut-off"},"hash":"0"}`, "ada", `{"type":"resume","doubt":{"why":"cut-off"}}`, false},
		{`{"type":"checkpoint","digest":"00","hash":"0"}`, "", `{"type":"checkpoint","digest":"00"}`, false},
	} {
		if got, exact, err := reword([]byte(c.line), c.user); string(got) != c.want || exact != c.exact || err != nil {
			t.Errorf("%s\ngot  %s, %t, %v\nwant %s, %t", c.line, got, exact, err, c.want, c.exact)
		}
	}
}

func TestStoppedDeviceKeepsItsReason(t *testing.T) {
	for _, c := range []struct{ reason, detail, want string }{
		{"other-cluster", "it was driven by cluster 0a1b", "it was last driven by cluster 0a1b"},
		{"identity-in-use", "it is the same device as tray:/a b, of printer p", "it is the same device as tray:/a b of printer p"},
		{"identity-changed", `it was "a, b", and is ""`, `it was "a, b", and is "" now`},
	} {
		m, err := convertDevice(marshal(&queue.Device{Stopped: true, Reason: c.reason, Detail: c.detail}))
		if err != nil {
			t.Fatal(err)
		}
		if d := m.(*queue.Device); !d.Stopped || queue.Sentence(d.Reason, d.ReasonValues) != c.want {
			t.Errorf("%q became %v", c.detail, d)
		}
	}
}

// withField adds a number to a message, in a field that it does not have.
func withField[M proto.Message](m M, field protowire.Number, value uint64) M {
	m.ProtoReflect().SetUnknown(protowire.AppendVarint(protowire.AppendTag(nil, field, protowire.VarintType), value))
	return m
}

func entryOf(chunk *queuepb.Chunk, expire *queuepb.Expire) []byte {
	return queue.Pack(7, []queue.Packed{
		{Head: queue.Encode(&queuepb.Command{Payload: 4, Body: &queuepb.Command_Chunk{Chunk: chunk}}), Payload: []byte("page")},
		{Head: queue.Encode(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: expire}})},
	})
}

func TestConvertEntry(t *testing.T) {
	got, err := convertEntry(entryOf(withField(&queuepb.Chunk{N: 1}, 20, 5), withField(&queuepb.Expire{Ttl: []uint64{3}}, 20, 6)))
	want := entryOf(&queuepb.Chunk{N: 1, Job: 5}, &queuepb.Expire{Ttl: []uint64{3}, Open: []uint64{6}})
	if !bytes.Equal(got, want) || err != nil {
		t.Errorf("got %x, %v, want %x", got, err, want)
	}
}

// The queue is the oracle for the hashes that this package computes in its place.
func TestHashesAreThoseOfTheQueue(t *testing.T) {
	state, options := queue.New("c"), []*queuepb.Option{{Name: "sides", Value: "one-sided"}}
	for i, c := range []*queuepb.Command{
		{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{Name: "p", Settings: &queuepb.PrinterSettings{Ttl: 9}}}},
		{Body: &queuepb.Command_CreateJob{CreateJob: &queuepb.CreateJob{Printer: "p", Key: "k", Name: "n", User: "u", Hold: true, Options: options}}},
		{Payload: 1, Body: &queuepb.Command_AttachDocument{AttachDocument: &queuepb.AttachDocument{Job: 1, Bytes: 1, Sha256: hash(nil), UnseenFor: 9}}},
	} {
		data := queue.Pack(1, []queue.Packed{{Head: queue.Encode(c), Payload: make([]byte, c.Payload)}})
		if _, err := state.Apply(queue.Entry{Index: uint64(i + 1), Term: 1, Data: data}, nil); err != nil {
			t.Fatal(err)
		}
	}
	j := slices.Collect(state.LiveJobs(0))[0]
	old := oldFingerprint(&queue.Job{Printer: "p", Name: "n", User: "u", Copies: 1, Priority: 50, Hold: true, Options: options})
	f := fingerprints{old: nil, "of another request": nil}
	f.learn(requestOf(j))
	if got := f.convert([]byte(old)); !bytes.Equal(got, j.Fingerprint) || f.unknown() != 1 {
		t.Errorf("the fingerprint is %x, want %x; %d are unknown, want 1", got, j.Fingerprint, f.unknown())
	}
	record, _ := queue.Find(state.Drain(), queue.Unseen, number(1))
	if u := new(queuepb.Unseen); proto.Unmarshal(record, u) != nil || !bytes.Equal(u.Print, likeness(j)) {
		t.Errorf("the likeness is %x, want %x", likeness(j), u.Print)
	}
}

// FuzzDecode checks that no decoder panics, and that what they accept can be used.
func FuzzDecode(f *testing.F) {
	f.Add([]byte("\x00\x06\x01\x02\x01p{}"))
	f.Add([]byte(`{"type":"submit","key":"k","options":{"a":"b"},"for":"u","hash":"0"}`))
	f.Add(entryOf(withField(&queuepb.Chunk{}, 20, 5), &queuepb.Expire{}))
	f.Add(marshal(withField(&queue.Job{Id: 1}, 49, 1)))
	f.Fuzz(func(t *testing.T, b []byte) {
		lines, _ := decodeLines(b)
		for _, l := range lines {
			if !bytes.Contains(b, l.JSON) {
				t.Errorf("the line %q is not in the record", l.JSON)
			}
		}
		if request := requestIn(b); request != nil {
			fingerprints{oldFingerprint(request): nil}.learn(request)
		}
		if j, err := (&conversion{}).convertJob(b); err == nil {
			marshal(j)
		}
		if data, err := convertEntry(b); err == nil {
			if _, _, err := queue.Unpack(data); err != nil {
				t.Errorf("the converted entry cannot be read: %v", err)
			}
		}
	})
}
