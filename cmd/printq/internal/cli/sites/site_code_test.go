package sites

import "testing"

func TestKubernetesNamesAreNotPublic(t *testing.T) {
	for address, want := range map[string]bool{
		"printq-1.printq-members.default.svc:8631": false,
		"printq.default.svc.cluster.local:8631":    false,
		"print.svc.example.org:443":                true,
	} {
		if got := mayBePublic(address); got != want {
			t.Errorf("mayBePublic(%q) = %v", address, got)
		}
	}
}
