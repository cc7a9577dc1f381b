package programs

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// nodeProject returns a folder whose node_modules are those in NODE_PATH that have the packages.
func nodeProject(t *testing.T, packages ...string) (dir string) {
	need(t, "node")
	dir = t.TempDir()
	for _, modules := range filepath.SplitList(os.Getenv("NODE_PATH")) {
		found := true
		for _, name := range packages {
			_, err := os.Stat(filepath.Join(modules, name))
			found = found && err == nil
		}
		if found {
			must(t, os.Symlink(modules, filepath.Join(dir, "node_modules")))
			write(t, dir, "openapi.json", read(t, "../../http/openapi.json"))
			return dir
		}
	}
	harness.Missing(t, required, fmt.Sprint(packages, " are not in NODE_PATH (see docs/internals/testing.md)"))
	return ""
}

func TestRedoclyLint(t *testing.T) {
	t.Parallel()
	offline := []string{"REDOCLY_TELEMETRY=off", "REDOCLY_SUPPRESS_UPDATE_NOTICE=true"}
	run(harness.Within(t, time.Minute), t, nodeProject(t, "@redocly/cli"), offline, "node", "node_modules/.bin/redocly", "lint", "--format=stylish", "openapi.json")
}

func TestGeneratedClient(t *testing.T) {
	t.Parallel()
	dir := nodeProject(t, "openapi-typescript", "openapi-fetch", "typescript")
	ctx := harness.Within(t, 90*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "labels", "")
	given := fmt.Sprintf("const server = %q, token = %q;\n", "http://"+c.Members[0].Addr, newToken(ctx, c, "shop", "submit:labels"))
	write(t, dir, "main.mts", given+harness.GuideCode(t, "ts", "generated")+read(t, "testdata/defaults.ts"))
	run(ctx, t, dir, nil, "node", "node_modules/.bin/openapi-typescript", "openapi.json", "-o", "printq.d.ts")
	run(ctx, t, dir, nil, "node", "node_modules/.bin/tsc", "--strict", "--module", "nodenext", "--target", "es2022", "main.mts")
	if out := run(ctx, t, dir, nil, "node", "main.mjs"); out != "job 1 is completed\n" {
		t.Errorf("it prints %q", out)
	}
	paper := c.Papers()["labels"]
	want := []string{"^XA^FO50,50^A0N,40^FDOrder 1042^FS^XZ", `^XA^FD"Zoë"^FS^XZ`}
	if len(paper) != len(want) {
		t.Fatalf("%d labels came out, want %d", len(paper), len(want))
	}
	for i, label := range want {
		must(t, harness.CompareBodies(harness.InMemory([]byte(label)), paper[i].Data))
	}
}
