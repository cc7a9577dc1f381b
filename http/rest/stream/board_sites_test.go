package stream

import (
	"bytes"
	"crypto/sha256"
	"math"
	"testing"

	"printq/http/nodetest"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestAwaitedSite(t *testing.T) {
	n := nodetest.New()
	keyOf := func(name string) []byte { return bytes.Repeat([]byte(name[:1]), sha256.Size) }
	for _, name := range []string{"invited", "well", "gone", "copied"} {
		n.Commit(&queuepb.Command{Body: &queuepb.Command_InviteSite{InviteSite: &queuepb.InviteSite{Name: name, Sha256: keyOf(name), Expires: math.MaxInt64}}})
		if name != "invited" {
			n.Commit(&queuepb.Command{Body: &queuepb.Command_JoinSite{JoinSite: &queuepb.JoinSite{Sha256: keyOf(name), Key: keyOf(name)}}})
		}
	}
	n.Commit(&queuepb.Command{Term: n.Applied().Term, Body: &queuepb.Command_ObserveSites{ObserveSites: &queuepb.ObserveSites{Absent: []string{"gone", "copied"}}}})
	n.Commit(&queuepb.Command{Body: &queuepb.Command_StopSite{StopSite: &queuepb.StopSite{Name: "copied", Key: keyOf("copied")}}})

	at := func(site, reason string) *queue.Device {
		return &queue.Device{Uri: "socket://printer.invalid?site=" + site, Reason: reason}
	}
	local := &queue.Device{Uri: "tray:/tray"}
	for name, c := range map[string]struct {
		devices     []*queue.Device
		site, state string
	}{
		"no device":             {},
		"no site":               {devices: []*queue.Device{local}},
		"its own trouble":       {devices: []*queue.Device{at("well", "media-empty")}},
		"a job waits":           {[]*queue.Device{at("well", queue.WaitsForSite)}, "well", "connecting"},
		"idle":                  {[]*queue.Device{at("gone", "")}, "gone", "absent"},
		"not joined":            {[]*queue.Device{at("invited", "")}, "invited", "invited"},
		"cloned and absent":     {[]*queue.Device{at("copied", queue.WaitsForSite)}, "copied", "cloned"},
		"removed":               {[]*queue.Device{at("old", "")}, "old", "removed"},
		"one of a pool works":   {devices: []*queue.Device{at("gone", queue.WaitsForSite), at("well", "")}},
		"one of a pool is here": {devices: []*queue.Device{at("gone", ""), local}},
		"all of a pool are out": {[]*queue.Device{at("gone", ""), at("copied", "")}, "gone", "absent"},
	} {
		got := awaitedSite(c.devices, n.Access().Sites())
		if got == nil && c.site == "" {
			continue
		}
		if hasTime := c.state == "absent" || c.state == "cloned"; got == nil || got.Name != c.site || got.State != c.state || got.Since.IsZero() == hasTime {
			t.Errorf("%s: got %+v, want site %q in state %q", name, got, c.site, c.state)
		}
	}
}
