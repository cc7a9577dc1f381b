package integration

import (
	"bytes"
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"printq/integration/testsize"
)

// TestOtherSystems checks the program's types for the other targets of a release. That takes seconds, and compiling takes minutes.
func TestOtherSystems(t *testing.T) {
	testsize.NeedFull(t, "it reads the sources of all dependencies")
	c := &typeChecker{files: token.NewFileSet(), parsed: map[string]*ast.File{}}
	for _, target := range []string{"linux/arm64", "darwin/arm64", "windows/amd64"} {
		t.Run(target, func(t *testing.T) { c.check(t, target) })
	}
}

// A typeChecker keeps the files that it has parsed, since targets share most of them.
type typeChecker struct {
	files  *token.FileSet
	parsed map[string]*ast.File
}

// A listedPackage is what go list says of a package.
type listedPackage struct {
	ImportPath, Dir string
	GoFiles         []string
	ImportMap       map[string]string
}

type importerFunc func(path string) (*types.Package, error)

func (f importerFunc) Import(path string) (*types.Package, error) { return f(path) }

func (c *typeChecker) check(t *testing.T, target string) {
	system, arch, _ := strings.Cut(target, "/")
	list := exec.CommandContext(t.Context(), "go", "list", "-deps", "-json=ImportPath,Dir,GoFiles,ImportMap", "printq/cmd/printq")
	list.Env, list.Stderr = append(list.Environ(), "GOOS="+system, "GOARCH="+arch, "CGO_ENABLED=0"), t.Output()
	out, err := list.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	checked := map[string]*types.Package{"unsafe": types.Unsafe}
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); { // dependencies come first
		var p listedPackage
		if err := d.Decode(&p); err != nil {
			t.Fatal(err)
		}
		if checked[p.ImportPath] != nil {
			continue
		}
		config := types.Config{Sizes: types.SizesFor("gc", arch), Importer: importerFunc(func(path string) (*types.Package, error) {
			if vendored, ok := p.ImportMap[path]; ok {
				path = vendored
			}
			return checked[path], nil
		})}
		config.IgnoreFuncBodies = !strings.HasPrefix(p.ImportPath, "printq/")
		if checked[p.ImportPath], err = config.Check(p.ImportPath, c.files, c.parse(t, p), nil); err != nil {
			t.Fatal(err)
		}
	}
	if checked["printq/cmd/printq"] == nil {
		t.Error("go list did not name the program")
	}
}

func (c *typeChecker) parse(t *testing.T, p listedPackage) (files []*ast.File) {
	for _, name := range p.GoFiles {
		path := filepath.Join(p.Dir, name)
		if c.parsed[path] == nil {
			file, err := parser.ParseFile(c.files, path, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			c.parsed[path] = file
		}
		files = append(files, c.parsed[path])
	}
	return files
}
