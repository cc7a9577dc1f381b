package integration

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// public lists the packages that other modules can import. Each is promised for good, so a new one belongs below an internal
// folder unless it is meant for programs.
var public = strings.Fields(`
	http http/access http/admission http/api http/client http/command http/console http/dnssd http/fetch http/ipp http/lpd
	http/nodetest http/raw http/tcpserver http/tcpserver/tcpservertest
	integration/bench/client integration/bench/load integration/cups integration/emulator integration/field integration/link
	integration/outside integration/paper integration/sim integration/testsize
	log log/crc32c log/logtest
	node node/authority node/consensus node/nodepb node/peer
	printer printer/device printer/document printer/head printer/ipp printer/lpd printer/picture printer/pjl printer/reach
	printer/render printer/render/encode printer/render/failure printer/render/raster printer/render/rendertest printer/render/text
	printer/selfsigned printer/stream printer/tray printer/zpl
	queue queue/queuepb
`)

func TestPublicPackages(t *testing.T) {
	// A package of tests has no source but its doc.go.
	const format = `{{if and (ne .Name "main") (ne (join .GoFiles "") "doc.go") .GoFiles}}{{.ImportPath}}{{end}}`
	out, err := exec.Command("go", "list", "-f", format, "printq/...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	found := strings.Fields(strings.ReplaceAll(string(out), "printq/", ""))
	for _, path := range found {
		if !slices.Contains(strings.Split(path, "/"), "internal") && !slices.Contains(public, path) {
			t.Errorf("package %s is new: move it below an internal folder, or add it to public", path)
		}
	}
	for _, path := range public {
		if !slices.Contains(found, path) {
			t.Errorf("package %s is gone", path)
		}
	}
}
