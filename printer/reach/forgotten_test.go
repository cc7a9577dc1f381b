package reach

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"
)

// No package of devices connects without a Policy, and none that gets a file's path from a URI opens it without one. Trays
// and agents keep files of their own, and so does lpd, in the folder that the driver names.
func TestNobodyForgetsThePolicy(t *testing.T) {
	files, err := filepath.Glob("../*/*.go")
	if err != nil || len(files) < 50 {
		t.Fatalf("%d files, %v", len(files), err)
	}
	for _, path := range files {
		dir := filepath.Base(filepath.Dir(path))
		if strings.HasSuffix(path, "_test.go") || dir == "reach" || dir == "render" || dir == "picture" { // the last two see no devices
			continue
		}
		f, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ownFiles := dir == "tray" || dir == "agent" || dir == "site" || dir == "lpd"
		ast.Inspect(f, func(n ast.Node) bool {
			s, ok := n.(*ast.SelectorExpr)
			if !ok {
				return true
			}
			of, _ := s.X.(*ast.Ident)
			if of != nil && forbidden(of.Name, s.Sel.Name, ownFiles) {
				t.Errorf("%s uses %s.%s: use a method of reach.Policy", path, of.Name, s.Sel.Name)
			}
			return true
		})
	}
}

func forbidden(pkg, name string, ownFiles bool) bool {
	switch pkg {
	case "net":
		return strings.HasPrefix(name, "Dial")
	case "http":
		return name == "DefaultClient" || name == "DefaultTransport" || name == "Get" || name == "Post"
	case "os":
		return !ownFiles && (strings.HasPrefix(name, "Open") || strings.HasPrefix(name, "Create") || name == "ReadFile" || name == "WriteFile")
	}
	return false
}
