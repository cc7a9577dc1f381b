package main

import (
	"fmt"
	"io"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/goreleaser/nfpm/v2"
	"github.com/goreleaser/nfpm/v2/deb"
	"github.com/goreleaser/nfpm/v2/files"
	"github.com/goreleaser/nfpm/v2/rpm"
)

const (
	license     = "Apache-2.0"
	summary     = "highly available print server"
	description = summary + `
printq drives label printers (ZPL, EPL, TSPL), receipt printers (ESC/POS) and
office printers (IPP, PCL, PostScript). It accepts jobs over HTTP, IPP, LPD and
raw TCP. It runs on one server, or on three so that one can fail without losing
an accepted job. If a failure leaves it unclear whether a page printed, printq
asks an operator. It has not been tested with a physical printer.`
)

// writePackages writes the deb and the rpm.
func (r *release) writePackages(t target, installed []file) error {
	forDebian, err := r.debContents(installed)
	if err != nil {
		return err
	}
	info := r.packageInfo(t, forDebian)
	info.Depends = []string{"passwd"} // useradd
	info.Suggests = []string{"age"}
	if err := r.out.create(r.name(t)+".deb", func(w io.Writer) error { return deb.Default.Package(info, w) }); err != nil {
		return err
	}
	info = r.packageInfo(t, installed)
	info.RPM = nfpm.RPM{Summary: summary, BuildHost: "localhost", Compression: "zstd"}
	info.RPM.Requires.Post = []string{"/bin/sh", "/usr/sbin/groupadd", "/usr/sbin/useradd", "coreutils"}
	info.Description = strings.TrimPrefix(description, summary+"\n")
	markDocumentation(info.Contents)
	return r.out.create(r.name(t)+".rpm", func(w io.Writer) error { return rpm.DefaultRPM.Package(info, w) })
}

func (r *release) packageInfo(t target, installed []file) *nfpm.Info {
	script := func(name string) string { return filepath.Join(r.root, "packaging/scripts", name) }
	info := &nfpm.Info{
		Name: "printq", Arch: t.arch, Release: "1", VersionSchema: "none", MTime: r.date, DisableGlobbing: true,
		Section: "net", Priority: "optional", Maintainer: r.maintainer, Description: description, License: license,
	}
	info.Version, info.Prerelease, _ = strings.Cut(r.version, "-")
	info.Scripts = nfpm.Scripts{PostInstall: script("postinstall"), PreRemove: script("preremove"), PostRemove: script("postremove")}
	// rpm removes only the folders that a package names.
	own := map[string]bool{"/etc/printq": true}
	for _, f := range installed {
		info.Contents = append(info.Contents, &files.Content{Source: f.source, Destination: "/" + f.path, FileInfo: &files.ContentFileInfo{Mode: f.mode()}})
		for dir := path.Dir("/" + f.path); strings.Contains(dir, "/printq"); dir = path.Dir(dir) {
			own[dir] = true
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(own)) {
		info.Contents = append(info.Contents, &files.Content{Destination: dir, Type: files.TypeDir})
	}
	return nfpm.WithDefaults(info)
}

// markDocumentation tells rpm what --excludedocs may leave out, and what it must keep.
func markDocumentation(contents files.Contents) {
	for _, c := range contents {
		switch name := path.Base(c.Destination); {
		case c.Type == files.TypeDir:
		case name == "LICENSE" || name == "THIRD-PARTY-NOTICES":
			c.Type = files.TypeRPMLicense
		case strings.HasPrefix(c.Destination, "/"+docDir) || strings.HasPrefix(c.Destination, "/usr/share/man/"):
			c.Type = files.TypeRPMDoc
		}
	}
}

const debCopyright = `Copyright %d the printq authors.

printq is licensed under the Apache License, Version 2.0: see
/usr/share/common-licenses/Apache-2.0.

The program contains software and fonts by others. Their copyright notices
and licenses are in /usr/share/doc/printq/THIRD-PARTY-NOTICES.
`

const debOverrides = `# One program for all distributions.
printq: statically-linked-binary [usr/bin/printq]
# These are part of PDFium, which runs as WebAssembly in a sandbox.
printq: embedded-library
# The package is not in Debian's archive, and the manual links to CHANGELOG.md.
printq: initial-upload-closes-no-bugs
printq: wrong-name-for-upstream-changelog
# The scripts are shared with the rpm. They use deb-systemd-invoke where it exists.
printq: maintainer-script-calls-systemctl
`

// debContents returns the files as Debian's policy wants them.
func (r *release) debContents(installed []file) (all []file, err error) {
	for _, f := range installed {
		f.path = strings.Replace(f.path, "zsh/site-functions", "zsh/vendor-completions", 1)
		if f.path != docDir+"/LICENSE" {
			all = append(all, f)
		}
	}
	changelog := fmt.Sprintf("printq (%s-1) unstable; urgency=medium\n\n  * Built from commit %s.\n    See CHANGELOG.md.\n\n -- %s  %s\n",
		strings.Replace(r.version, "-", "~", 1), r.commit, r.maintainer, r.date.Format(time.RFC1123Z))
	for name, content := range map[string][]byte{
		docDir + "/copyright":                fmt.Appendf(nil, debCopyright, r.date.Year()),
		docDir + "/changelog.Debian.gz":      gzipped([]byte(changelog)),
		"usr/share/lintian/overrides/printq": []byte(debOverrides),
	} {
		f, err := r.generate(name, content)
		if err != nil {
			return nil, err
		}
		all = append(all, f)
	}
	return all, nil
}
