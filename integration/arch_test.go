package integration

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// A source is a package with its direct imports and all its dependencies.
type source struct {
	path          string
	imports, deps []string
	// The direct imports of its tests.
	tests []string
}

// A wall says what the packages at or below a path must not depend on, directly or indirectly.
type wall struct {
	of    string
	never []string
	// allowed are exceptions from never. free are packages that the wall does not bind.
	allowed, free []string
}

var walls = []wall{
	{of: "printq/internal", never: []string{"printq"}, allowed: []string{"printq/internal"}},
	{of: "printq/http", never: []string{"printq/cmd"}},
	{of: "printq/queue", never: []string{"printq"}, allowed: []string{"printq/queue", "printq/queue/doubt/evidence", "printq/internal/decision", "printq/internal/winpath"}},
	// Without the package time, a decision table cannot read a clock.
	{of: "printq/queue/doubt/evidence", never: []string{"printq", "time"}, allowed: []string{"printq/internal/decision"}},
	{of: "printq/printer/internal/risk", never: []string{"printq", "time"}, allowed: []string{"printq/internal/decision"}},
	{of: "printq/log", never: []string{"printq"}, allowed: []string{"printq/log", "printq/internal"}},
	{of: "printq/printer", never: []string{"printq/node", "printq/http"}},
	{of: "printq/node", never: []string{"printq/http", "printq/printer"}},
	{
		of: "printq/node/consensus", never: []string{"printq/node", "net", "os/exec"},
		allowed: []string{"printq/node/consensus", "printq/node/nodepb", "net/url", "net/netip"}, // these two only parse
	},
	{of: "printq/printer/render/encode", never: []string{"printq", "net"}, allowed: []string{"printq/printer/render/encode", "printq/printer/render/internal/display", "printq/printer/render/raster", "printq/printer/document", "printq/internal/texts", "printq/printer/codec/zpl", "printq/printer/language", "printq/printer/codec/pjl", "printq/printer/codec/escpos", "printq/printer/codec/star", "printq/printer/codec/ql"}},
	{of: "printq/node/peer", never: []string{"printq/node", "printq/queue"}, allowed: []string{"printq/node/peer", "printq/node/consensus", "printq/node/nodepb", "printq/queue"}},
	{of: "printq/http/client", never: []string{"printq"}, allowed: []string{"printq/http/api", "printq/internal/connect"}},
	{of: "printq/printer/uri", never: []string{"printq"}, free: []string{"printq/printer/uri/field"}},
	{of: "printq/printer/language", never: []string{"printq"}},
	{of: "printq/printer/codec/dialect", never: []string{"printq/printer/stream", "printq/printer/check", "printq/printer/detect"}},
	{of: "printq/printer/printersetting", never: []string{"printq/http", "printq/node", "printq/cmd"}},
	// A package that imported streamtest would depend on the emulators, and break this wall.
	{of: "printq", never: []string{"printq/integration", "github.com/anishathalye/porcupine"}, free: []string{"printq/integration", streamFolder + "streamtest"}},
}

const (
	apiFolder    = "printq/http/rest/"
	cliFolder    = "printq/cmd/printq/internal/"
	streamFolder = "printq/printer/stream/internal/"
)

const preparePackage = "printq/printer/internal/prepare"

// documentDetails are packages that printer uses only by way of preparePackage.
var documentDetails = []string{"crypto/aes", "printq/printer/internal/lineprinter", "printq/printer/codec/star"}

// subjects says, for the folders of the JSON API and of the command line, which of their packages each one may import directly.
var subjects = map[string]map[string][]string{
	apiFolder: {
		"call": nil, "view": nil, "history": nil,
		"usage":    {"call"},
		"jobs":     {"call", "view", "history"},
		"checks":   {"call", "view"},
		"people":   {"call", "view"},
		"cluster":  {"call", "view"},
		"sites":    {"call", "view"},
		"printers": {"call", "view"},
		"stream":   {"call", "view", "jobs", "history"},
		"submit":   {"call", "view", "jobs"},
	},
	cliFolder: {
		"cli":          nil,
		"cli/jobs":     {"cli"},
		"cli/people":   {"cli"},
		"cli/host":     {"cli"},
		"cli/sites":    {"cli"},
		"cli/usage":    {"cli"},
		"cli/printers": {"cli", "cli/jobs", "cli/sites"},
		"cli/cluster":  {"cli", "cli/jobs", "cli/printers", "cli/sites"},
	},
}

// crossings returns the imports of s that subjects does not allow. A package that it does not list may import none that it does.
func crossings(s source) (found []string) {
	for folder, rules := range subjects {
		name, inside := strings.CutPrefix(s.path, folder)
		if !inside {
			continue
		}
		for _, imported := range s.imports {
			other, beside := strings.CutPrefix(imported, folder)
			if _, listed := rules[other]; beside && listed && !slices.Contains(rules[name], other) {
				found = append(found, fmt.Sprintf("%s imports %s", s.path, imported))
			}
		}
	}
	return found
}

// streamLayers lists the shared packages below printer/stream, lowest first. Every other package there is a protocol.
var streamLayers = []string{"transport", "compose", "send", "status", "labels"}

// streamCrossings returns the imports of s that break the layers of printer/stream.
func streamCrossings(s source) (found []string) {
	name, inside := strings.CutPrefix(s.path, streamFolder)
	if !inside || name == "streamtest" {
		return nil
	}
	lower := streamLayers
	if i := slices.Index(streamLayers, name); i >= 0 {
		lower = streamLayers[:i]
	}
	for _, imported := range s.imports {
		other, beside := strings.CutPrefix(imported, streamFolder)
		system := slices.Contains([]string{"syscall", "os/exec"}, imported) || strings.HasPrefix(imported, "golang.org/x/sys/")
		format := below(imported, []string{"printq/printer/document", "printq/printer/codec/pjl", "printq/printer/codec/zpl", "printq/printer/codec/dialect", "printq/printer/language"})
		switch {
		case beside && (name == "compose" || !slices.Contains(lower, other)), system && name != "transport", format && name == "transport":
			found = append(found, fmt.Sprintf("%s imports %s", s.path, imported))
		}
	}
	return found
}

func below(path string, roots []string) bool {
	return slices.ContainsFunc(roots, func(root string) bool { return path == root || strings.HasPrefix(path, root+"/") })
}

// breaches returns the violations of walls.
func breaches(sources []source) (found []string) {
	for _, s := range sources {
		if slices.Contains(slices.Concat(s.imports, s.tests), "log") {
			found = append(found, s.path+` imports the standard library's log: use log/slog, so that log always means ours`)
		}
		if s.path != "printq/printer/render" && slices.ContainsFunc(s.imports, func(i string) bool { return strings.Contains(i, "pdfium") }) {
			found = append(found, s.path+" imports PDFium: only printq/printer/render does, which runs it in a process of its own")
		}
		if s.path == preparePackage && (slices.Contains(s.deps, "printq/printer") || slices.Contains(s.imports, "printq/queue/queuepb")) {
			found = append(found, s.path+" imports the driver or the log's commands: add what it needs to prepare.Request")
		}
		if s.path == "printq/printer" && slices.ContainsFunc(s.imports, func(i string) bool { return below(i, documentDetails) }) {
			found = append(found, s.path+" imports a package that reads documents: that code belongs in "+preparePackage)
		}
		found = slices.Concat(found, crossings(s), streamCrossings(s))
		for _, w := range walls {
			if !below(s.path, []string{w.of}) || below(s.path, w.free) {
				continue
			}
			for _, dep := range s.deps {
				if below(dep, w.never) && !below(dep, w.allowed) {
					found = append(found, fmt.Sprintf("%s depends on %s", s.path, dep))
				}
			}
		}
	}
	return found
}

func TestImports(t *testing.T) {
	const format = `{{.ImportPath}}|{{join .Imports " "}}|{{join .Deps " "}}|{{join .TestImports " "}} {{join .XTestImports " "}}`
	out, err := exec.Command("go", "list", "-f", format, "printq/...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	var sources []source
	for line := range strings.Lines(string(out)) {
		part := strings.Split(line, "|")
		if len(part) != 4 {
			t.Fatalf("go list said %q", line)
		}
		sources = append(sources, source{part[0], strings.Fields(part[1]), strings.Fields(part[2]), strings.Fields(part[3])})
	}
	if len(sources) < 10 {
		t.Errorf("go list names only %d packages", len(sources))
	}
	for _, b := range breaches(sources) {
		t.Error(b)
	}
}

// TestImportRules checks that breaches finds wrong imports.
func TestImportRules(t *testing.T) {
	for _, c := range []struct {
		source
		want int
	}{
		{source{path: "printq/queue", deps: []string{"fmt", "log", "printq/queue/queuepb"}}, 0},
		{source{path: "printq/queue", deps: []string{"printq/log"}}, 1},
		{source{path: "printq/queue/queuepb", deps: []string{"printq/node"}}, 1},
		{source{path: "printq/internal/disk", deps: []string{"printq/internal/wait", "printq/queue"}}, 1},
		{source{path: "printq/log", deps: []string{"printq/queue"}}, 1},
		{source{path: "printq/log/logtest", deps: []string{"printq/log", "printq/queue/queuepb"}}, 1},
		{source{path: "printq/printer/tray", deps: []string{"printq/queue", "printq/printer/device"}}, 0},
		{source{path: "printq/printer/tray", deps: []string{"printq/http/api", "printq/node"}}, 2},
		{source{path: preparePackage, imports: []string{"printq/queue"}, deps: []string{"printq/printer/device", "printq/queue/queuepb"}}, 0},
		{source{path: preparePackage, imports: []string{"printq/queue/queuepb"}}, 1},
		{source{path: preparePackage, deps: []string{"printq/printer"}}, 1},
		{source{path: "printq/printer", imports: []string{"printq/printer/codec/star"}}, 1},
		{source{path: "printq/node", deps: []string{"printq/log", "printq/queue"}}, 0},
		{source{path: "printq/node", deps: []string{"printq/printer"}}, 1},
		{source{path: "printq/http", deps: []string{"printq/node", "printq/integration/sim"}}, 1},
		{source{path: "printq/integration/sim", deps: []string{"printq/integration", "printq/node", "github.com/anishathalye/porcupine"}}, 0},
		{source{path: "printq/node", deps: []string{"github.com/anishathalye/porcupine"}}, 1},
		{source{path: "printq/http", imports: []string{"log"}}, 1},
		{source{path: "printq/http", imports: []string{"github.com/klippa-app/go-pdfium"}}, 1},
		{source{path: "printq/printer/render", imports: []string{"github.com/klippa-app/go-pdfium"}}, 0},
		{source{path: "printq/http", imports: []string{"log/slog"}, tests: []string{"log"}}, 1},
		{source{path: apiFolder + "submit", imports: []string{apiFolder + "call", apiFolder + "jobs"}}, 0},
		{source{path: apiFolder + "jobs", imports: []string{apiFolder + "people", apiFolder + "cluster"}}, 2},
		{source{path: cliFolder + "cli/people", imports: []string{cliFolder + "cli", cliFolder + "login", cliFolder + "cli/jobs"}}, 1},
		{source{path: cliFolder + "fleet", imports: []string{cliFolder + "cli"}}, 1},
	} {
		if found := breaches([]source{c.source}); len(found) != c.want {
			t.Errorf("%+v: found %q, want %d", c.source, found, c.want)
		}
	}
}

func TestStreamLayers(t *testing.T) {
	for _, c := range []struct {
		from, to string
		allowed  bool
	}{
		{"zebra", streamFolder + "labels", true},
		{"newprotocol", streamFolder + "send", true},
		{"zebra", streamFolder + "tsc", false},
		{"send", streamFolder + "zebra", false},
		{"send", streamFolder + "status", false},
		{"compose", streamFolder + "transport", false},
		{"transport", "printq/printer/document", false},
		{"laser", "syscall", false},
	} {
		if found := breaches([]source{{path: streamFolder + c.from, imports: []string{c.to}}}); (len(found) == 0) != c.allowed {
			t.Errorf("%s imports %s: got %q", c.from, c.to, found)
		}
	}
}
