package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A goPackage is what go list says about a package.
type goPackage struct {
	Dir        string
	EmbedFiles []string
	Module     *struct { // nil for the standard library
		Path, Version, Dir string
		Main               bool
	}
}

// legal returns printq's license, and those of everything else in a target's programs.
func (r *release) legal(t target) ([]file, error) {
	list, err := r.command(t.env(), "go", "list", "-deps", "-json=Dir,EmbedFiles,Module", printqPackage, testPrinterPackage)
	if err != nil {
		return nil, err
	}
	var packages []goPackage
	for d := json.NewDecoder(strings.NewReader(list)); d.More(); {
		var p goPackage
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		packages = append(packages, p)
	}
	found, err := moduleLicenses(packages)
	if err != nil {
		return nil, err
	}
	goroot, err := r.command(nil, "go", "env", "GOROOT")
	if err != nil {
		return nil, err
	}
	if err := found.require("Go", strings.TrimSpace(goroot), licenseName); err != nil {
		return nil, err
	}
	// go-pdfium embeds PDFium as WebAssembly, but has the licenses neither of it nor of the libraries in it.
	if err := found.require("PDFium", filepath.Join(r.root, "packaging/licenses/pdfium"), regexp.MustCompile(`\.txt$`)); err != nil {
		return nil, err
	}
	notices, err := r.generate(docDir+"/THIRD-PARTY-NOTICES", found.notices())
	return []file{{path: docDir + "/LICENSE", source: filepath.Join(r.root, "LICENSE")}, notices}, err
}

// licenses are texts by their headings.
type licenses map[string][]byte

// licenseName matches names such as LICENSE, NOTICE.txt, LICENSE-Noto.txt and preact.LICENSE.
var licenseName = regexp.MustCompile(`(?i)(^|\.)((un)?licen[cs]e|copying|copyright|notice|patents)(-[\w.-]+|\.txt|\.md)?$`)

// moduleLicenses returns the licenses at the root of each module, and those on the way from there to its linked packages and
// their embedded files: that is where vendored code and fonts have theirs.
func moduleLicenses(packages []goPackage) (licenses, error) {
	found := licenses{}
	for _, p := range packages {
		if p.Module == nil {
			continue
		}
		name := p.Module.Path
		if !p.Module.Main {
			name += " " + p.Module.Version
			if err := found.require(name, p.Module.Dir, licenseName); err != nil {
				return nil, err
			}
		}
		dirs := []string{p.Dir}
		for _, embedded := range p.EmbedFiles {
			dirs = append(dirs, filepath.Dir(filepath.Join(p.Dir, embedded)))
		}
		for _, dir := range slices.Compact(dirs) {
			for ; len(dir) > len(p.Module.Dir); dir = filepath.Dir(dir) {
				if _, err := found.add(name+", "+filepath.ToSlash(dir[len(p.Module.Dir)+1:]), dir, licenseName); err != nil {
					return nil, err
				}
			}
		}
	}
	return found, nil
}

// require is add for a folder that must have a license.
func (l licenses) require(of, dir string, names *regexp.Regexp) error {
	added, err := l.add(of, dir, names)
	if err == nil && !slices.ContainsFunc(added, func(name string) bool { return !supplement.MatchString(name) }) {
		return fmt.Errorf("%s has no license file in %s, so it cannot be distributed", of, dir)
	}
	return err
}

// supplement matches files that come with a license, but are not one.
var supplement = regexp.MustCompile(`(?i)^(notice|patents)`)

// add adds the files of a folder whose names match, and returns these names.
func (l licenses) add(of, dir string, names *regexp.Regexp) (added []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		if e.IsDir() || !names.MatchString(e.Name()) {
			continue
		}
		if l[of+": "+e.Name()], err = os.ReadFile(filepath.Join(dir, e.Name())); err != nil {
			return nil, err
		}
		added = append(added, e.Name())
	}
	return added, nil
}

// preamble has the two acknowledgements that the licenses of FreeType and of the IJG ask for.
const preamble = `printq contains the following software and fonts, under these licenses.

Portions of this software are copyright © The FreeType Project (www.freetype.org). All rights reserved.
This software is based in part on the work of the Independent JPEG Group.
`

func (l licenses) notices() []byte {
	b := bytes.NewBufferString(preamble)
	rule := strings.Repeat("=", 80)
	for _, heading := range slices.Sorted(maps.Keys(l)) {
		fmt.Fprintf(b, "\n%s\n%s\n%[1]s\n\n%[3]s\n", rule, heading, bytes.Trim(l[heading], "\n"))
	}
	return b.Bytes()
}
