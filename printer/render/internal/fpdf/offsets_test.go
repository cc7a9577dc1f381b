package fpdf

import (
	"os"
	"regexp"
	"testing"
)

func TestModuleVersion(t *testing.T) {
	mod, err := os.ReadFile("../../../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	// A replace directive is a second match.
	lines := regexp.MustCompile(`github\.com/klippa-app/go-pdfium (\S+)`).FindAllSubmatch(mod, -1)
	if len(lines) != 1 || string(lines[0][1]) != ModuleVersion {
		t.Errorf("offsets.go fits go-pdfium %s, but go.mod has %q. Follow \"A new version of go-pdfium\" in printer/render/README.md", ModuleVersion, lines)
	}
}
