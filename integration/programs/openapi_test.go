package programs

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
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

func TestGeneratedClients(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 10*time.Minute) // oapi-codegen may have to be compiled
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "labels", "")
	c.Printer(ctx, "go", "")
	c.Printer(ctx, "hey", "")
	server, token := "http://"+c.Members[0].Addr, newToken(ctx, c, "shop", "submit")

	t.Run("openapi-fetch", func(t *testing.T) {
		dir := nodeProject(t, "openapi-typescript", "openapi-fetch", "typescript")
		given := fmt.Sprintf("const server = %q, token = %q;\n", server, token)
		write(t, dir, "main.mts", given+harness.GuideCode(t, root, "ts", "generated")+read(t, "testdata/defaults.ts"))
		run(ctx, t, dir, nil, "node", "node_modules/.bin/openapi-typescript", "openapi.json", "-o", "printq.d.ts")
		run(ctx, t, dir, nil, "node", "node_modules/.bin/tsc", "--strict", "--module", "nodenext", "--target", "es2022", "main.mts")
		if out := run(ctx, t, dir, nil, "node", "main.mjs"); out != "job 1 is completed\n" {
			t.Errorf("it prints %q", out)
		}
		wantPaper(t, c, "labels", "^XA^CI28^FO50,50^A0N,40^FDMüller, Łódź^FS^XZ", `^XA^FD"Zoë"^FS^XZ`)
	})

	t.Run("oapi-codegen", func(t *testing.T) {
		dir, env := t.TempDir(), []string{"GOWORK=off", "GOFLAGS=" + os.Getenv("GOFLAGS") + " -buildvcs=false"}
		must(t, os.CopyFS(dir, os.DirFS("testdata/generated")))
		if out, err := command(ctx, dir, env, "go", "mod", "download").CombinedOutput(); err != nil {
			harness.Missing(t, required, fmt.Sprintf("oapi-codegen cannot be downloaded: %v: %s", err, out))
		}
		write(t, dir, "openapi.json", read(t, "../../http/openapi.json"))
		run(ctx, t, dir, env, "go", "tool", "oapi-codegen", "-package", "main", "-generate", "types,client",
			"-exclude-operation-ids", "submitBatch", "-o", "printq.go", "openapi.json")
		if out := run(ctx, t, dir, env, "go", "run", ".", server, token); out != "completed confirmed\ncompleted confirmed\n" {
			t.Errorf("it prints %q", out)
		}
		wantPaper(t, c, "go", "^XA^CI28^FDŁódź^FS^XZ", "^XA^FDM\xfcller^FS^XZ")
	})

	t.Run("hey-api", func(t *testing.T) {
		dir := nodeProject(t, "@hey-api/openapi-ts", "typescript")
		write(t, dir, "main.ts", fmt.Sprintf("const server = %q, token = %q;\n", server, token)+read(t, "testdata/hey-api.ts"))
		run(ctx, t, dir, nil, "node", "node_modules/.bin/openapi-ts", "-i", "./openapi.json", "-o", "printq")
		run(ctx, t, dir, nil, "node", "node_modules/.bin/tsc", "--strict", "--skipLibCheck", "--module", "commonjs", "--target", "es2022", "main.ts")
		if out := run(ctx, t, dir, nil, "node", "main.js"); out != "Bearer shop completed\n" {
			t.Errorf("it prints %q", out)
		}
		wantPaper(t, c, "hey", "^XA^FDhey^FS^XZ")
	})

	t.Run("curl with a token as the user name", func(t *testing.T) {
		need(t, "curl")
		if out := run(ctx, t, t.TempDir(), nil, "curl", "-sS", "-u", token+":", server+"/v1/whoami"); !strings.Contains(out, `"shop"`) {
			t.Errorf("it prints %q", out)
		}
	})
}
