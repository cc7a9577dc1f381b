package console

import (
	"encoding/json"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Everything that a file names is in the program: the pages work without a network beyond the servers.
func TestFilesAreThere(t *testing.T) {
	named := regexp.MustCompile(`(?:from |import |src=|href=|url\(|: )"([a-z0-9./-]+\.(?:m?js|css|svg|woff2))"`)
	size, found := 0, 0
	first := map[string]bool{"start-check.js": true} // the other modules are loaded after the first view
	addImports(first, files(), "main.js")
	for name, file := range files() {
		if first[name] || !strings.HasSuffix(name, ".js") && name != "styles/later.css" { // pages.js loads that
			size += len(file.Content)
		}
		for _, m := range named.FindAllStringSubmatch(string(file.Content), -1) {
			found++
			if Find(resolve(name, m[1])) == nil {
				t.Errorf("%s names %s, which is not there", name, m[1])
			}
		}
		if strings.Contains(strings.ReplaceAll(string(file.Content), `example="https://`, ""), "https://") && !strings.HasSuffix(name, ".mjs") {
			t.Errorf("%s names another site", name)
		}
	}
	translation := 0 // a browser loads the first part of one catalog
	for _, language := range append(translations(t), "en") {
		translation = max(translation, len(Find("messages/"+language+".js").Content))
	}
	size += translation
	if found < 50 {
		t.Errorf("only %d names were found in the files", found)
	}
	if size > 250<<10 {
		t.Errorf("the first view takes %d bytes: at most 250 KB", size)
	}
}

// The pages offer all that the API can change.
func TestActions(t *testing.T) {
	data, err := os.ReadFile("../openapi.json")
	if err != nil {
		t.Fatal(err)
	}
	var api struct {
		Paths map[string]map[string]any
	}
	if err := json.Unmarshal(data, &api); err != nil {
		t.Fatal(err)
	}
	var pages strings.Builder
	for name, file := range files() {
		if strings.HasSuffix(name, ".js") {
			pages.Write(file.Content)
		}
	}
	last := regexp.MustCompile(`/([a-z:-]+)(?:/\{[a-z]+\})?$`)
	for path, methods := range api.Paths {
		_, posted := methods["post"]
		_, put := methods["put"]
		_, deleted := methods["delete"]
		if !posted && !put && !deleted || path == "/v1/members/join" || strings.Contains(path, ":") ||
			strings.HasPrefix(path, "/v1/backup") || path == "/v1/printers/{printer}/promote" ||
			path == "/v1/access/confirm" || // no browser can administer until then
			path == "/v1/printers/{printer}/describe" || // the pages use PATCH, which saves a description together with the devices
			path == "/v1/clock/confirm" || // follows a look at the clock of each host
			strings.HasPrefix(path, "/v1/printers/{printer}/checks") { // for members and programs
			continue
		}
		word := last.FindStringSubmatch(path)[1]
		if !strings.Contains(pages.String(), "/"+word) && !strings.Contains(pages.String(), `"`+word+`"`) {
			t.Errorf("no page uses %s", path)
		}
	}
}

// One import of a missing name keeps all pages from loading, and .ci/check-js does not check every module.
func TestImportsAreExported(t *testing.T) {
	imports := regexp.MustCompile(`(?m)^(?:im|ex)port \{([^}]*)\} from "(\..*)"`)
	exports := regexp.MustCompile(`(?m)^export (?:const|let|class|(?:async )?function\*?) (\w+)|\), (\w+) = `) // the second form is for several constants in a line
	exported := map[[2]string]bool{}
	for module, file := range files() {
		for _, m := range exports.FindAllStringSubmatch(string(file.Content), -1) {
			exported[[2]string{module, m[1] + m[2]}] = true
		}
	}
	for module, file := range files() {
		for _, m := range imports.FindAllStringSubmatch(string(file.Content), -1) {
			for item := range strings.SplitSeq(m[1], ",") {
				if words := strings.Fields(item); len(words) > 0 && !exported[[2]string{resolve(module, m[2]), words[0]}] {
					t.Errorf("%s imports %s, which %s does not export", module, words[0], m[2])
				}
			}
		}
	}
}

// No module imports itself through other modules. In a cycle of static imports, a module can run before the constants that it
// imports are set. Calls of import() with a fixed name count too, so that the pages do not depend on the code that loads them.
func TestNoImportCycles(t *testing.T) {
	jsDoc := regexp.MustCompile(`(?s)/\*\*.*?\*/`) // it imports only types
	imports := regexp.MustCompile(`(?:from |import |import\()"(\.[^"]+)"`)
	graph := map[string][]string{}
	for module, file := range files() {
		code := jsDoc.ReplaceAllString(string(file.Content), "")
		for _, m := range imports.FindAllStringSubmatch(code, -1) {
			graph[module] = append(graph[module], resolve(module, m[1]))
		}
	}
	if len(graph) < 50 {
		t.Fatalf("imports were found in only %d modules", len(graph))
	}

	visited := map[string]bool{}
	var visit func(module string, path []string)
	visit = func(module string, path []string) {
		if start := slices.Index(path, module); start >= 0 {
			t.Errorf("import cycle: %s -> %s", strings.Join(path[start:], " -> "), module)
			return
		}
		if visited[module] {
			return
		}
		visited[module] = true
		for _, next := range graph[module] {
			visit(next, append(path, module))
		}
	}
	for _, module := range slices.Sorted(maps.Keys(graph)) {
		visit(module, nil)
	}
}
