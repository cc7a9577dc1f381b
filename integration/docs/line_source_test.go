package docs

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// lineSource finds the types of log lines and their fields in the source of package queue. It follows the calls from
// transition.begin to transition.end through all branches, and so finds every field that a line may have.
type lineSource struct {
	funcs  map[string]*ast.FuncDecl // functions, and the methods of transition as t.NAME
	fields map[string][]string      // by type, in the order of writing
	open   []string                 // the types that the current line may have
}

// A scope holds the string literals that each variable may have.
type scope map[string][]string

func lineFields(t *testing.T) map[string][]string {
	t.Helper()
	s := lineSource{funcs: map[string]*ast.FuncDecl{}, fields: map[string][]string{}}
	files, _ := filepath.Glob(root + "/queue/*.go")
	var all []*ast.FuncDecl
	for _, name := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, d := range file.Decls {
			switch f, ok := d.(*ast.FuncDecl); {
			case ok && f.Recv == nil:
				s.funcs[f.Name.Name] = f
			case ok && len(f.Recv.List[0].Names) == 1 && f.Recv.List[0].Names[0].Name == "t":
				s.funcs["t."+f.Name.Name] = f
				all = append(all, f)
			}
		}
	}
	for _, f := range all {
		s.open = nil
		s.walk(f.Body, scope{})
	}
	return s.fields
}

func (s *lineSource) walk(n ast.Node, vars scope) {
	ast.Inspect(n, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.AssignStmt:
			if name, ok := n.Lhs[0].(*ast.Ident); ok {
				vars[name.Name] = slices.Concat(vars[name.Name], s.literals(n.Rhs[0], vars))
			}
		case *ast.RangeStmt:
			if name, ok := n.Value.(*ast.Ident); ok {
				vars[name.Name] = s.literals(n.X, vars)
			}
		case *ast.IfStmt:
			if n.Else == nil {
				break
			}
			before := s.open
			s.walk(n.Body, vars)
			then := s.open
			s.open = before
			s.walk(n.Else, vars)
			s.open = slices.Concat(then, s.open)
			return false
		case *ast.CallExpr:
			if method, ok := n.Fun.(*ast.SelectorExpr); ok {
				if receiver, ok := method.X.(*ast.Ident); ok && receiver.Name == "t" {
					s.call(method.Sel.Name, n.Args, vars)
				}
			}
		}
		return true
	})
}

func (s *lineSource) call(method string, args []ast.Expr, vars scope) {
	switch f := s.funcs["t."+method]; {
	case method == "begin":
		s.open = s.literals(args[0], vars)
		s.add(nil)
	case method == "end":
		s.open = nil
	case method == "field":
		s.add(s.literals(args[0], vars))
	case method == "writeDoubt": // the fields that it writes are those of a nested object
		s.add([]string{"doubt"})
	case f != nil:
		params, i, relevant := scope{}, 0, len(s.open) > 0
		for _, group := range f.Type.Params.List {
			for _, name := range group.Names {
				if i < len(args) {
					params[name.Name] = s.literals(args[i], vars)
					relevant = relevant || len(params[name.Name]) > 0
				}
				i++
			}
		}
		if relevant {
			s.walk(f.Body, params)
		}
	}
}

func (s *lineSource) add(fields []string) {
	for _, kind := range s.open {
		known := s.fields[kind]
		for _, f := range fields {
			if !slices.Contains(known, f) {
				known = append(known, f)
			}
		}
		s.fields[kind] = known
	}
}

// literals returns the non-empty string literals in an expression and its variables. The only call that it follows is
// descriptions, which names the fields of printer-described.
func (s *lineSource) literals(e ast.Node, vars scope) (all []string) {
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BasicLit:
			if text, _ := strconv.Unquote(n.Value); n.Kind == token.STRING && text != "" {
				all = append(all, text)
			}
		case *ast.Ident:
			all = append(all, vars[n.Name]...)
		case *ast.CallExpr:
			if name, ok := n.Fun.(*ast.Ident); ok && name.Name == "descriptions" {
				all = append(all, s.literals(s.funcs[name.Name].Body, nil)...)
			}
			return false
		}
		return true
	})
	return all
}
