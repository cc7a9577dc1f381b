package host

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestServicesWriteNoCoreDumps(t *testing.T) {
	units, err := filepath.Glob("../../../../../packaging/systemd/*.service")
	if err != nil || len(units) == 0 {
		t.Fatalf("found the units %q: %v", units, err)
	}
	for _, unit := range units {
		text, err := os.ReadFile(unit)
		if err != nil {
			t.Fatal(err)
		}
		_, service, _ := strings.Cut(string(text), "\n[Service]")
		service, _, _ = strings.Cut(service, "\n[")
		if !strings.Contains(service, "\nLimitCORE=0\n") {
			t.Errorf("%s allows core dumps", filepath.Base(unit))
		}
	}
}
