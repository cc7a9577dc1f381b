package docs

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"unicode/utf8"
)

const root = "../.."

var (
	fenced  = regexp.MustCompile("(?ms)^ *```.*?^ *```$")
	link    = regexp.MustCompile(`\]\(([^)\s:]+)\)`) // without a colon, so not a URL
	heading = regexp.MustCompile(`(?m)^#+ (.+)$`)
	dropped = regexp.MustCompile(`[^\pL\pN _-]`)
	mention = regexp.MustCompile(`\bdocs/[\w/.-]+\.md(#[\w-]+)?`)
)

// anchors returns the anchors that GitHub gives the headings of a page.
func anchors(page []byte) (all []string) {
	seen := map[string]int{}
	for _, m := range heading.FindAllSubmatch(fenced.ReplaceAll(page, nil), -1) {
		anchor := strings.ReplaceAll(dropped.ReplaceAllString(strings.ToLower(string(m[1])), ""), " ", "-")
		if seen[anchor]++; seen[anchor] > 1 {
			anchor = fmt.Sprint(anchor, "-", seen[anchor]-1)
		}
		all = append(all, anchor)
	}
	return all
}

// targets returns the relative links of a Markdown file and the pages that any file mentions, as paths from the root.
func targets(name string, text []byte) (all []string) {
	if path.Ext(name) == ".md" {
		for _, m := range link.FindAllStringSubmatch(string(fenced.ReplaceAll(text, nil)), -1) {
			if strings.HasPrefix(m[1], "#") {
				all = append(all, name+m[1])
			} else {
				all = append(all, path.Join(path.Dir(name), m[1]))
			}
		}
		text = link.ReplaceAll(text, nil)
	}
	return append(all, mention.FindAllString(string(text), -1)...)
}

func resolves(tree fs.FS, target string) bool {
	file, anchor, _ := strings.Cut(target, "#")
	if anchor == "" {
		_, err := fs.Stat(tree, file)
		return err == nil
	}
	page, err := fs.ReadFile(tree, file)
	return err == nil && slices.Contains(anchors(page), anchor)
}

// brokenLinks checks all text files of a tree, except for hidden and generated directories, and this package's examples.
func brokenLinks(tree fs.FS) (broken []string, err error) {
	err = fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && (slices.Contains([]string{".git", "node_modules", "dist"}, d.Name()) || name == "integration/docs") {
			return fs.SkipDir
		}
		if info, err := d.Info(); err != nil || !info.Mode().IsRegular() || info.Size() > 1<<20 {
			return nil
		}
		text, err := fs.ReadFile(tree, name)
		if err != nil || !utf8.Valid(text) {
			return err
		}
		for _, target := range targets(name, text) {
			if !resolves(tree, target) {
				broken = append(broken, name+": "+target)
			}
		}
		return nil
	})
	return broken, err
}

func TestLinks(t *testing.T) { wantNoBrokenLinks(t, root) }

// TestInstalledLinks checks the manual as the deb installs it, without the sources around it.
func TestInstalledLinks(t *testing.T) {
	release := os.Getenv("PRINTQ_RELEASE")
	if release == "" {
		t.Skip("no packages to test: run go -C packaging/release run . and set PRINTQ_RELEASE to the absolute path of dist")
	}
	debs, _ := filepath.Glob(filepath.Join(release, "printq_*.deb"))
	if len(debs) == 0 {
		t.Fatalf("%s has no deb", release)
	}
	installed := t.TempDir()
	if out, err := exec.CommandContext(t.Context(), "dpkg-deb", "-x", debs[0], installed).CombinedOutput(); err != nil {
		t.Fatalf("dpkg-deb: %v\n%s", err, out)
	}
	wantNoBrokenLinks(t, filepath.Join(installed, "usr/share/doc/printq"))
}

func wantNoBrokenLinks(t *testing.T, dir string) {
	broken, err := brokenLinks(os.DirFS(dir))
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range broken {
		t.Errorf("%s does not exist", b)
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	got, err := brokenLinks(fstest.MapFS{
		"docs/a.md":  {Data: []byte("# A\n[1](b.md) [2](b.md#a-members---id) [3](b.md#code) [4](#a) [5](#b) [6](c.md) [7](https://example.com/c.md)")},
		"docs/b.md":  {Data: []byte("## A member's `--id`\n```\n# code\n[8](c.md)\n```\n")},
		"main.go":    {Data: []byte("// See docs/a.md#a and docs/old/b.md.")},
		"web/app.js": {Data: []byte(`help("docs/b.md#gone")`)},
	})
	want := []string{"docs/a.md: docs/b.md#code", "docs/a.md: docs/a.md#b", "docs/a.md: docs/c.md", "main.go: docs/old/b.md", "web/app.js: docs/b.md#gone"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("found %q, %v, want %q", got, err, want)
	}
}

func TestIndexListsEveryPage(t *testing.T) {
	tree := os.DirFS(root)
	for _, page := range pages(tree) {
		index := "docs/README.md"
		if isInternal(page) {
			index = "docs/internals/README.md"
		}
		text, err := fs.ReadFile(tree, index)
		if err != nil {
			t.Fatal(err)
		}
		if page != index && !slices.Contains(targets(index, text), page) {
			t.Errorf("%s does not link to %s", index, page)
		}
	}
}

func pages(tree fs.FS) []string {
	top, _ := fs.Glob(tree, "docs/*.md") // the patterns are valid
	below, _ := fs.Glob(tree, "docs/*/*.md")
	return append(top, below...)
}

func isInternal(page string) bool { return strings.HasPrefix(page, "docs/internals/") }

// The manual stays short. To make room, remove a passage that no longer changes what a user does.
func TestManualIsShort(t *testing.T) {
	tree, words := os.DirFS(root), map[bool]int{}
	for _, page := range pages(tree) {
		text, err := fs.ReadFile(tree, page)
		if err != nil {
			t.Fatal(err)
		}
		words[isInternal(page)] += len(strings.Fields(string(text)))
	}
	if words[false] > 66_000 || words[true] > 37_000 {
		t.Errorf("the users' manual has %d words, and the internals have %d: want at most 66,000 and 37,000", words[false], words[true])
	}
}

// A link for a term must lead to that term, not to the top of the glossary.
func TestGlossaryLinksLeadToTerms(t *testing.T) {
	toTop := regexp.MustCompile(`\[([^]]+)\]\([^)]*glossary\.md\)`)
	tree := os.DirFS(root)
	for _, pattern := range []string{"*.md", "docs/*.md", "docs/*/*.md"} {
		pages, _ := fs.Glob(tree, pattern)
		for _, page := range pages {
			text, err := fs.ReadFile(tree, page)
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range toTop.FindAllStringSubmatch(string(text), -1) {
				if !strings.EqualFold(m[1], "glossary") {
					t.Errorf("%s: %s needs the term's anchor", page, m[0])
				}
			}
		}
	}
}
