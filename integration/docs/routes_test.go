package docs

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// route matches `GET /path`, and `POST /path/ACTION` with the list of its actions.
var route = regexp.MustCompile("`([A-Z]+ /[^`]*)`(?:: `((?:[a-z-]+`, `)*[a-z-]+)`)?")

func TestRoutes(t *testing.T) {
	const file = "docs/reference/http-api.md"
	page, err := os.ReadFile(root + "/" + file)
	if err != nil {
		t.Fatal(err)
	}
	var listed []string
	for _, m := range route.FindAllStringSubmatch(string(page), -1) {
		for action := range strings.SplitSeq(m[2], "`, `") {
			listed = append(listed, strings.Replace(m[1], "ACTION", action, 1))
		}
	}
	described := openAPIRoutes(t)
	for _, r := range described {
		if !slices.Contains(listed, r) {
			t.Errorf("%s lacks `%s`", file, r)
		}
	}
	for _, r := range listed {
		if !slices.Contains(described, r) {
			t.Errorf("%s lists `%s`, which is not in openapi.json", file, r)
		}
	}
}

func openAPIRoutes(t *testing.T) (routes []string) {
	t.Helper()
	text, err := os.ReadFile(root + "/http/openapi.json")
	if err != nil {
		t.Fatal(err)
	}
	var api struct{ Paths map[string]map[string]any }
	if err := json.Unmarshal(text, &api); err != nil {
		t.Fatal(err)
	}
	for path, item := range api.Paths {
		for method := range item {
			if method != "parameters" {
				routes = append(routes, strings.ToUpper(method)+" "+path)
			}
		}
	}
	return routes
}
