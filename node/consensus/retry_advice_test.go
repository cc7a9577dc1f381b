package consensus

import (
	"strings"
	"testing"

	"printq/queue"
	"printq/queue/queuepb"
)

func TestOnlySendersWithKeysAreToldToUseThem(t *testing.T) {
	submit := func(via queue.Via, key string) *queuepb.Command {
		return &queuepb.Command{Via: uint32(via), Body: &queuepb.Command_Submit{Submit: &queuepb.Submit{Key: key}}}
	}
	for _, c := range []struct {
		cmd  *queuepb.Command
		told bool
	}{
		{submit(queue.ViaHTTP, "k"), true},
		{&queuepb.Command{Key: "k"}, true},
		{submit(queue.ViaHTTP, ""), false},
		{submit(queue.ViaIPP, "k"), false},
		{submit(queue.ViaLPD, "k"), false},
		{submit(queue.ViaRaw, ""), false},
		{&queuepb.Command{Body: &queuepb.Command_InviteMember{}}, false},
	} {
		err := noRoom(&Request{decoded: c.cmd}, &roomError{memory, "on member 1"}, true)
		if strings.Contains(err.Error(), "idempotency key") != c.told {
			t.Errorf("%v: %v", c.cmd, err)
		}
	}
}
