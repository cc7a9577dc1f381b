package queue

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// Two members whose programs word every sentence differently agree on lines, chain, digest and records.
func TestRewordedSentences(t *testing.T) {
	a := newWorldAt(t, firstVersion)
	g := &gibberish{rnd: rand.New(rand.NewPCG(5, 8)), w: a}
	refused := map[string]bool{}
	for range 20_000 {
		g.entry()
		for _, o := range g.last.Outcomes {
			if o.Err != nil {
				refused[o.Err.Error()] = true
			}
		}
		if g.n(50) == 0 {
			a.drain()
		}
	}
	if len(refused) < 100 {
		t.Fatalf("only %d different refusals: the history shows little", len(refused))
	}

	original := sentences
	defer func() { sentences = original }()
	sentences = maps.Clone(original)
	for code, s := range sentences {
		sentences[code] = sentence{s.kind, "reworded"}
	}
	b := newWorldAt(t, firstVersion)
	for i, e := range a.log {
		for _, o := range b.replay(e).Outcomes {
			if o.Err != nil && !strings.HasPrefix(o.Err.Error(), "reworded") {
				t.Fatalf("%q does not come from the table", o.Err)
			}
		}
		if i%97 == 0 {
			b.drain()
		}
	}
	a.drain()
	b.drain()
	if a.Chain() != b.Chain() || a.Digest() != b.Digest() || !slices.Equal(a.lines, b.lines) {
		t.Errorf("chain %x and digest %x, reworded %x and %x", a.Chain(), a.Digest(), b.Chain(), b.Digest())
	}
	for _, bucket := range Buckets {
		if !maps.Equal(texts(a.store[bucket]), texts(b.store[bucket])) {
			t.Errorf("records of %s differ", bucket)
		}
	}
}

// Every code that the package uses has a sentence, with a verb for each value, and every sentence is used.
func TestSentences(t *testing.T) {
	unused := maps.Clone(sentences)
	for _, f := range append(sources(t, "."), sources(t, "../queue/doubt/evidence")...) {
		ast.Inspect(f, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.BasicLit:
				if code, err := strconv.Unquote(n.Value); err == nil && n.Kind == token.STRING {
					delete(unused, code)
				}
			case *ast.CallExpr:
				if name, ok := n.Fun.(*ast.Ident); ok && name.Name == "refuse" {
					code, _ := strconv.Unquote(n.Args[0].(*ast.BasicLit).Value)
					checkSentence(t, code, len(n.Args)-1)
				} else if ok && name.Name == "doubt" { // a row of the evidence table
					if code, ok := n.Args[1].(*ast.BasicLit); ok && sentences[strings.Trim(code.Value, `"`)] == (sentence{}) {
						t.Errorf("%s has no sentence", code.Value)
					}
				}
			}
			return true
		})
	}
	for code := range unused {
		t.Errorf("nothing uses %s", code)
	}
}

func checkSentence(t *testing.T, code string, values int) {
	s, known := sentences[code]
	text := Sentence(code, slices.Repeat([]string{"x"}, values))
	if !known || s.kind == nil || strings.Contains(text, "%!") {
		t.Errorf("code %s with %d values: %q", code, values, text)
	}
}

// sources parses the package without its tests and without the table of sentences.
func sources(t *testing.T, dir string) (files []*ast.File) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if name := e.Name(); strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") && name != "sentences.go" {
			f, err := parser.ParseFile(token.NewFileSet(), dir+"/"+name, nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			files = append(files, f)
		}
	}
	return files
}
