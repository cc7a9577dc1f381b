package access_test

import (
	"net/http/httptest"
	"strings"
	"testing"

	"printq/http/access"
	"printq/http/nodetest"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestLocalProgramsNeedPermission(t *testing.T) {
	n := nodetest.New("p", "q")
	n.Commit(&queuepb.Command{Body: &queuepb.Command_AllowNetwork{AllowNetwork: &queuepb.AllowNetwork{Printer: "p", Network: "127.0.0.1/32"}}})
	gate, err := access.New(access.Options{Node: n})
	if err != nil {
		t.Fatal(err)
	}
	for _, via := range []queue.Via{queue.ViaHTTP, queue.ViaIPP, queue.ViaLPD, queue.ViaRaw} {
		for _, addr := range []string{"127.0.0.1:7", "[::1]:7"} {
			r := httptest.NewRequest("POST", "/", nil)
			r.RemoteAddr = addr
			c := gate.Stranger(r, via)
			if err := gate.Enter(c, access.Print, "p"); err != nil || strings.Join(c.Roles(), " ") != "submit:p" {
				t.Errorf("%s from %s has the roles %q: %v", via, addr, c.Roles(), err)
			}
			if err := gate.Enter(c, access.Print, "q"); err == nil || !strings.Contains(err.Error(), "printq printer allow q") {
				t.Errorf("%s from %s at a printer that does not allow it: %v", via, addr, err)
			}
			r.Header.Set("X-Forwarded-For", "192.0.2.1")
			if c := gate.Stranger(r, via); c.MayPrint("p") || c.MayLook() {
				t.Errorf("the client of a proxy at %s has the roles %q", addr, c.Roles())
			}
		}
	}
}
