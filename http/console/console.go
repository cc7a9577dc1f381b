// Package console has the pages for people who print: the files that a browser loads, and what it lets them do.
//
// All of it is in the program, so it works without a network beyond the servers. There is no build step: browsers load
// the modules as they are here. The pages use the HTTP API alone, and have no rights of their own.
package console

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
)

//go:embed web
var web embed.FS

// A File is what a browser loads.
type File struct {
	Content []byte
	Type    string // its media type
	Tag     string // its ETag
	Page    bool   // it is the page, and needs a Policy
}

var files = sync.OnceValue(load)

// Find returns a file by its path, or the page if the name is empty. Without such a file, it returns nil.
func Find(name string) *File {
	if name == "" {
		name = page
	}
	return files()[name]
}

const page = "index.html"

// types are the media types. Those of the system may lack some.
var types = map[string]string{
	".html": "text/html; charset=utf-8", ".css": "text/css; charset=utf-8", ".js": "text/javascript; charset=utf-8",
	".mjs": "text/javascript; charset=utf-8", ".svg": "image/svg+xml", ".woff2": "font/woff2",
}

// load reads the embedded files.
func load() map[string]*File {
	found := map[string]*File{}
	err := fs.WalkDir(web, "web", func(file string, d fs.DirEntry, err error) error {
		mediaType := types[path.Ext(file)]
		if err != nil || d.IsDir() || mediaType == "" { // such as a licence
			return err
		}
		content, err := web.ReadFile(file)
		sum := sha256.Sum256(content)
		name := strings.TrimPrefix(file, "web/")
		found[name] = &File{content, mediaType, fmt.Sprintf("%q", base64.RawURLEncoding.EncodeToString(sum[:12])), name == page}
		return err
	})
	if err != nil {
		panic(err) // the program was built wrongly
	}
	preload(found)
	return found
}

// preload adds to the page the names of all modules of its first view. So a browser loads them at once, and need not find each
// in the imports of another. The names follow the import map: a browser that sees them before it, as in a header, may read the
// modules without the map and fail.
func preload(found map[string]*File) {
	first := map[string]bool{}
	addImports(first, found, "main.js")
	links := ""
	for _, name := range slices.Sorted(maps.Keys(found)) {
		if first[name] || path.Ext(name) == ".mjs" {
			links += "<link rel=\"modulepreload\" href=\"" + name + "\">\n"
		}
	}
	const script = "<script type=\"module\""
	found[page].Content = bytes.Replace(found[page].Content, []byte(script), []byte(links+script), 1)
}

var imported = regexp.MustCompile(`(?m)^import .*"(\.[a-z./-]+\.js)";$`)

// addImports adds a module and all that it needs before it can run.
func addImports(to map[string]bool, found map[string]*File, module string) {
	if to[module] {
		return
	}
	to[module] = true
	for _, m := range imported.FindAllSubmatch(found[module].Content, -1) {
		addImports(to, found, resolve(module, string(m[1])))
	}
}

// resolve returns the path of a file that another one names.
func resolve(from, relative string) string { return path.Join(path.Dir(from), relative) }

var importMap = regexp.MustCompile(`(?s)<script type="importmap">(.*?)</script>`)

// Policy returns the Content-Security-Policy of the page. It loads and runs only files of its own server, and talks
// to the given servers of the cluster. The one script inside the page, which names the modules, is allowed by its hash.
func Policy(servers []string) string {
	script := sha256.Sum256(importMap.FindSubmatch(files()[page].Content)[1])
	return strings.Join([]string{
		"default-src 'none'", "script-src 'self' 'sha256-" + base64.StdEncoding.EncodeToString(script[:]) + "'",
		"style-src 'self'", "font-src 'self'", "img-src 'self' data: blob:",
		"connect-src 'self' " + strings.Join(servers, " "), "base-uri 'none'", "form-action 'none'", "frame-ancestors 'none'",
	}, "; ")
}
