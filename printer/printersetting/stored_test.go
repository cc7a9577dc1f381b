package printersetting

import (
	"encoding/json"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"

	"printq/http/api"
	"printq/queue/queuepb"
)

func parseJSON(t *testing.T, body string) (*queuepb.PrinterSettings, error) {
	t.Helper()
	var v api.PrinterSettings
	if err := json.Unmarshal([]byte(body), &v); err != nil {
		t.Fatal(err)
	}
	return Parse(&v)
}

func TestParse(t *testing.T) {
	for body, stored := range map[string]string{
		`{"ttl":"0","keep":"0 days","pool":"balanced","durability":"majority"}`: ``,
		`{"in_doubt":"wait","pool":"standby","alias_of":"a"}`:                   `in_doubt:"wait" pool:"standby" alias_of:"a"`,
		`{"keep":"None","retention":"2s","hold_for_release":"30d"}`:             `keep:1 retention:2000000000 hold_for_release:2592000000000000`,
		`{"defaults":{"n-up":"2"},"offers":{"sides":"x","media":"A4"}}`: `defaults:{name:"number-up" value:"2"}
			offers:{name:"media" value:"A4"} offers:{name:"sides" value:"x"}`,
	} {
		want := new(queuepb.PrinterSettings)
		if err := prototext.Unmarshal([]byte(stored), want); err != nil {
			t.Fatal(err)
		}
		if got, err := parseJSON(t, body); err != nil || !proto.Equal(got, want) {
			t.Errorf("%s: {%v}, %v", body, got, err)
		}
	}
}

func TestParseRefuses(t *testing.T) {
	for body, cause := range map[string]string{
		`{"in_doubt":"Hold"}`:        `in_doubt must be wait, hold, reprint or skip, got "Hold"`,
		`{"ttl":"none"}`:             "ttl must be a duration",
		`{"keep":"-1s"}`:             "keep must be a duration",
		`{"hold_for_release":"31d"}`: "at most 30d",
		`{"alias_of":"ä\n"}`:         "alias_of must not contain control characters, got one at byte 2",
		`{"defaults":{"pages":"1"}}`: "defaults: page-ranges cannot be a default",
	} {
		if _, err := parseJSON(t, body); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("%s: %v", body, err)
		}
	}
}

func TestFormatFillsInNoDefault(t *testing.T) {
	var v api.PrinterSettings
	Format(&v, &queuepb.PrinterSettings{})
	got, err := Parse(&v)
	if want := (&queuepb.PrinterSettings{InDoubt: "hold"}); err != nil || !proto.Equal(got, want) { // which is stored as ""
		t.Errorf("{%v}, %v", got, err)
	}
}
