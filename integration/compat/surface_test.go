package compat

import (
	"cmp"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// wantKept checks that every old fact is among the current ones. It does not list the details of a missing fact.
func wantKept(t *testing.T, old, current []string) {
	t.Helper()
	if len(old) == 0 {
		t.Fatal("found nothing to compare")
	}
	slices.Sort(old)
	slices.Sort(current)
	var reported string
	for _, fact := range slices.Compact(old) {
		if _, found := slices.BinarySearch(current, fact); !found && !strings.HasPrefix(fact, reported+" ") {
			reported = fact
			t.Errorf("removed or changed: %s", fact)
		}
	}
}

// announced matches the facts of the last release whose removal the changelog lists, with an upgrade step: "by" as a spelling of "for".
var announced = regexp.MustCompile(` requestBody content application/json schema properties by( |$)|^api\.Cause\.By `)

// wantPromised is wantKept for an interface of the last release.
func wantPromised(t *testing.T, old, current []string) {
	t.Helper()
	wantKept(t, slices.DeleteFunc(old, announced.MatchString), current)
}

// The parts of a help text below its usage line.
var (
	commandLine = regexp.MustCompile(`(?m)^  ([a-z][a-z-]*) +[A-Z]`)
	flagLine    = regexp.MustCompile(`(?m)^  (?:(-\w), |    )(--[\w-]+)( \S+)?`)
)

// commands lists a command, its flags and its subcommands, as their help shows them.
func commands(t *testing.T, b build, path ...string) []string {
	name := strings.Join(append([]string{"printq"}, path...), " ")
	help := mustRun(t, "", b.program, slices.Concat(path, []string{"--help"})...)
	if len(path) == 0 && strings.Contains(help, "printq help all") {
		help = mustRun(t, "", b.program, "help", "all")
	}
	_, usage, _ := strings.Cut(help, "Usage:")
	facts := []string{name}
	for _, m := range flagLine.FindAllStringSubmatch(usage, -1) {
		short, long, value := m[1], m[2], m[3]
		if short != "" {
			facts = append(facts, name+" "+short+" for "+long)
		}
		if value != "" {
			facts = append(facts, name+" "+long+"=VALUE")
		}
		if value == "" || strings.Contains(value, "[=") {
			facts = append(facts, name+" "+long)
		}
	}
	if strings.Contains(usage, name+" [command]") {
		for _, m := range commandLine.FindAllStringSubmatch(usage, -1) {
			facts = append(facts, commands(t, b, slices.Concat(path, m[1:])...)...)
		}
	}
	return facts
}

// operations lists the routes in openapi.json with their parameters, statuses, headers, fields, types and enum values.
// The tests of package http check that the server does what this file says.
func operations(t *testing.T, b build) []string {
	var d openAPI
	check(t, json.Unmarshal(readFile(t, b.source, "http", "openapi.json"), &d))
	return slices.DeleteFunc(d.facts("paths", d["paths"], nil), redescribed.MatchString)
}

// redescribed matches what openapi.json no longer says, although the server still accepts it: the console's path, whose
// trailing slash linters reject, options as parameters of their own beside options[NAME], and fields that have become optional.
var redescribed = regexp.MustCompile(`^paths /console/( |$)| parameters style form \(options\)$|` +
	`^paths /v1/jobs:cancel post requestBody content application/json schema required( |$)`)

type openAPI map[string]any

// facts flattens v, without its prose. It follows references, except those that it is already within.
func (d openAPI) facts(path string, v any, within []string) []string {
	facts := []string{path}
	switch v := v.(type) {
	case map[string]any:
		for key, child := range v {
			text, isText := child.(string)
			switch {
			case key == "example", key == "examples", isText && (key == "description" || key == "summary"):
			case key == "oneOf": // a schema keeps its facts when it becomes one of several
				facts = append(facts, d.facts(path, child, within)...)
			case key != "$ref":
				facts = append(facts, d.facts(path+" "+key, child, within)...)
			case !slices.Contains(within, text):
				facts = append(facts, d.facts(path, d.resolve(text), append(within, text))...)
			}
		}
		if name, isParameter := v["name"].(string); isParameter {
			for i := range facts {
				facts[i] += " (" + name + ")"
			}
		}
	case []any:
		for _, child := range v {
			facts = append(facts, d.facts(path, child, within)...)
		}
	default:
		return []string{fmt.Sprint(path, " ", v)}
	}
	return facts
}

func (d openAPI) resolve(ref string) map[string]any {
	for key := range strings.SplitSeq(strings.TrimPrefix(ref, "#/"), "/") {
		d, _ = d[key].(map[string]any)
	}
	return d
}

// jsonFields lists the JSON names in the exported types of package api.
func jsonFields(t *testing.T, b build) (facts []string) {
	const format = `{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}`
	for path := range strings.Lines(mustRun(t, b.source, "go", "list", "-f", format, "./http/api")) {
		file, err := parser.ParseFile(token.NewFileSet(), strings.TrimSpace(path), nil, parser.SkipObjectResolution)
		check(t, err)
		for n := range ast.Preorder(file) {
			if spec, ok := n.(*ast.TypeSpec); ok && spec.Name.IsExported() {
				facts = append(facts, jsonFieldsOf(file.Name.Name, spec)...)
			}
		}
	}
	return facts
}

func jsonFieldsOf(pkg string, spec *ast.TypeSpec) (facts []string) {
	for n := range ast.Preorder(spec) {
		if f, ok := n.(*ast.Field); ok && f.Tag != nil && len(f.Names) > 0 {
			name, _, _ := strings.Cut(reflect.StructTag(strings.Trim(f.Tag.Value, "`")).Get("json"), ",")
			facts = append(facts, fmt.Sprintf("%s.%s.%s as %q", pkg, spec.Name, f.Names[0], cmp.Or(name, f.Names[0].Name)))
		}
	}
	return facts
}
