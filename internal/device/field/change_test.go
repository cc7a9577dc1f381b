package field

import (
	"strings"
	"testing"

	"printq/internal/device/language"
	"printq/queue"
)

func TestKindOptionsDuringAnUpgrade(t *testing.T) {
	for _, c := range []struct {
		kind    string
		version uint32
		want    string
	}{
		{"zebra", queue.OwnerVersion, "status=zpl&count=on&rewrite=on"},
		{"zebra", queue.OwnerVersion - 1, "status=zpl&count=on"},
		{"zebra", queue.ConfirmVersion - 1, "status=zpl"},
		{"epson", queue.ConfirmVersion, "status=escpos"},
		{"epson", queue.ConfirmVersion - 1, "speaks=escpos"},
		{"ql", queue.OwnerVersion - 1, "speaks=ql"}, // which the cluster refuses with the reason
	} {
		if got := strings.Join(KindOptions(*language.KindNamed(c.kind), "socket", c.version), "&"); got != c.want {
			t.Errorf("%s at version %d: got %s, want %s", c.kind, c.version, got, c.want)
		}
	}
}
