package main

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/manual"
	"printq/integration/testsize"
)

// TestReference compares the generated ends of the reference pages with the commands. To renew them, run
//
//	go test ./cmd/printq -run TestReference -rewrite
func TestReference(t *testing.T) {
	const marker = "<!-- The rest is generated: go test ./cmd/printq -run TestReference -rewrite -->\n\n"
	root := newRootCmd(&cli.App{Getenv: cli.NoEnvironment})
	find := func(name string) *cobra.Command {
		c, _, _ := root.Find(strings.Fields(name))
		return c
	}
	for name, want := range map[string]string{
		"commands.md":      manual.Commands(root),
		"configuration.md": manual.Settings(find("serve"), find("head"), find("site run")),
	} {
		path := filepath.Join("..", "..", "docs", "reference", name)
		page, err := os.ReadFile(path)
		introduction, got, found := strings.Cut(string(page), marker)
		switch {
		case err != nil || !found:
			t.Errorf("%s lacks the line %q: %v", name, marker, err)
		case flag.Lookup("rewrite").Value.String() == "true": // datadriven's
			if err := os.WriteFile(path, []byte(introduction+marker+want), 0o644); err != nil {
				t.Error(err)
			}
		case got != want:
			t.Errorf("%s is stale: run go test ./cmd/printq -run TestReference -rewrite", name)
		}
	}
}

func TestManPages(t *testing.T) {
	dir := t.TempDir()
	if out, code := runWith(t, map[string]string{"SOURCE_DATE_EPOCH": "86400", "PRINTQ_SERVER": "builder"}, "manual '"+dir+"'"); code != 0 {
		t.Fatal(out)
	}
	for name, want := range map[string]string{
		"printq.1": "(default 127.0.0.1:8631)", "printq-member-add.1": `1 "1970-01-02"`, "printq-serve.1": `\-\-log\-format FORMAT`,
	} {
		if page, err := os.ReadFile(filepath.Join(dir, name)); err != nil || !strings.Contains(string(page), want) {
			t.Errorf("%s lacks %s: %v", name, want, err)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "printq-renderer.1")); err == nil {
		t.Error("a hidden command has a page")
	}
	if !testsize.Full() {
		return // groff runs once for each page
	}
	if _, err := exec.LookPath("groff"); err != nil {
		t.Skip("groff is not installed, so the syntax is not checked")
	}
	pages, _ := filepath.Glob(filepath.Join(dir, "*.1"))
	for _, page := range pages {
		if out, err := exec.Command("groff", "-man", "-Tutf8", "-wall", "-z", page).CombinedOutput(); err != nil || len(out) > 0 {
			t.Errorf("%s: %s, %v", filepath.Base(page), out, err)
		}
	}
}
