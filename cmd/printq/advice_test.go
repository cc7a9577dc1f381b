package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/printer"
)

// A sentence is a text of several words in the program's source: a message, or a help text.
type sentence struct{ place, text string }

// sentences returns the sentences of the shipped code.
func sentences(t *testing.T) (all []sentence) {
	t.Helper()
	files := token.NewFileSet()
	read := func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") || strings.HasSuffix(path, ".pb.go") {
			return err
		}
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		ast.Inspect(file, func(n ast.Node) bool {
			text := joined(n)
			if strings.Count(text, " ") >= 2 {
				all = append(all, sentence{files.Position(n.Pos()).String(), text})
				return false
			}
			return true
		})
		return nil
	}
	for _, dir := range []string{"cmd", "http", "internal", "node", "printer", "queue"} {
		if err := filepath.WalkDir(filepath.Join("..", "..", dir), read); err != nil {
			t.Fatal(err)
		}
	}
	return all
}

// joined returns the text of a string literal or of a sum of strings, with %s for each part that is not a literal.
func joined(n ast.Node) string {
	switch n := n.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(n.Value) // a number has no text
		return text
	case *ast.BinaryExpr:
		if n.Op == token.ADD {
			return joined(n.X) + joined(n.Y)
		}
	}
	return "%s"
}

func hasFlag(c *cobra.Command, name string) bool { return name == "help" || c.Flag(name) != nil }

func hasFlagBelow(c *cobra.Command, name string) bool {
	return hasFlag(c, name) || slices.ContainsFunc(c.Commands(), func(sub *cobra.Command) bool { return hasFlagBelow(sub, name) })
}

// isURIOption reports whether some kind of device has the option.
func isURIOption(name string) bool {
	return slices.ContainsFunc([]string{"socket://h", "ipps://h/p", "lpd://h/q", "file:/dev/ttyS0", "tray:/t"}, func(device string) bool {
		_, err := printer.Open(device + "?" + name + "=1") // it does not connect
		return err == nil || !strings.Contains(err.Error(), "unknown option")
	})
}

func TestMessagesNameWhatExists(t *testing.T) {
	root := newRootCmd(&cli.App{Getenv: cli.NoEnvironment})
	find := func(words string) *cobra.Command {
		c, _, _ := root.Find(strings.Fields(words))
		return c
	}
	// These are flags of systemctl, curl and an LDAP server, and the prefix in "the other --oidc settings".
	notFlags := []string{"now", "data-binary", "cacert", "empty-password", "oidc"}
	all := sentences(t)
	for _, rule := range []struct {
		name    string
		only    string // what a sentence must match for the rule to apply
		pattern string
		least   int // guards against a pattern that no longer finds the messages
		exists  func(match []string) bool
	}{
		{"flag", "", `(?:^|[ (])--([a-z][a-z-]*[a-z])`, 500, func(m []string) bool {
			return hasFlagBelow(root, m[1]) || slices.Contains(notFlags, m[1])
		}},
		{"flag of this command", "", `printq((?: [a-z][a-z-]*){1,3})(?: [A-Z%][^ ,;:\n]*)*((?: --[a-z-]+(?: [A-Z%0-9][^ ,;:\n]*)?)+)`, 100, func(m []string) bool {
			c := find(m[1])
			flags := regexp.MustCompile(` --([a-z-]+)`).FindAllStringSubmatch(m[2], -1)
			return !slices.ContainsFunc(flags, func(f []string) bool { return !hasFlag(c, f[1]) && (!c.HasSubCommands() || !hasFlagBelow(c, f[1])) })
		}},
		{"configuration key", "", `([a-z]+-[a-z-]+) in (?:the configuration file|site\.toml)`, 2, func(m []string) bool {
			return hasFlag(find("serve"), m[1]) || hasFlag(find("site run"), m[1])
		}},
		{"URI option", `\b(URI|device)\b`, `\b(?:add|set|use|write|try|remove|or) [?&]?([a-z]+)=`, 20, func(m []string) bool { return isURIOption(m[1]) }},
	} {
		only, pattern := regexp.MustCompile(rule.only), regexp.MustCompile(rule.pattern)
		count := 0
		for _, s := range all {
			if !only.MatchString(s.text) {
				continue
			}
			for _, m := range pattern.FindAllStringSubmatch(s.text, -1) {
				count++
				if !rule.exists(m) {
					t.Errorf("%s: no such %s: %s", s.place, rule.name, m[0])
				}
			}
		}
		t.Logf("%s: %d mentions", rule.name, count)
		if count < rule.least {
			t.Errorf("%s: found only %d mentions, want at least %d", rule.name, count, rule.least)
		}
	}

	// Most URIs have options already, and a second question mark makes them invalid.
	firstOption := regexp.MustCompile(`\b(?:add|write) \?([a-z]+)=`)
	for _, s := range all {
		if m := firstOption.FindStringSubmatch(s.text); m != nil && isURIOption(m[1]) {
			t.Errorf("%s: %q fails if the URI has another option: leave out the question mark", s.place, m[0])
		}
	}
}
