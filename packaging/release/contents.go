package main

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A file is part of a package, an archive or an image.
type file struct {
	path       string // where it is installed, without the leading slash
	source     string // where it is on this machine
	executable bool
}

func (f file) mode() fs.FileMode {
	if f.executable {
		return 0o755
	}
	return 0o644
}

const docDir = "usr/share/doc/printq"

// copied says where the packages install files and folders of the clone.
var copied = []struct{ from, to string }{
	{"packaging/systemd", "usr/lib/systemd/system"},
	{"packaging/udev", "usr/lib/udev/rules.d"},
	{"packaging/scripts/backup", "usr/libexec/printq/backup"},
	{"packaging/config", "usr/share/printq"},
	{"packaging/monitoring", "usr/share/printq/monitoring"},
	{"packaging/examples", "usr/share/printq/examples"},
	{"packaging/compose.yaml", "usr/share/printq/examples/compose.yaml"},
	{"packaging/kubernetes.yaml", "usr/share/printq/examples/kubernetes.yaml"},
	{"CHANGELOG.md", docDir + "/CHANGELOG.md"},
	{"SECURITY.md", docDir + "/SECURITY.md"},
	{"clients", docDir + "/clients"},
	{"docs", docDir + "/docs"},
}

// forDevelopers matches the files in those folders that are not shipped.
var forDevelopers = regexp.MustCompile(`\.go$|[._]test\.|/testdata/|docs/internals/`)

// forSites returns the unit, the configuration and the udev rule of a site's agent. Archives have them too: a small computer may run a
// distribution that takes neither deb nor rpm.
func forSites(service []file) []file {
	return slices.DeleteFunc(slices.Clone(service), func(f file) bool {
		return !slices.Contains([]string{"printq-site.service", "site.toml", "60-printq.rules"}, path.Base(f.path))
	})
}

// service returns the files that the packages add to the program. It takes what git tracks, so that no stray file is shipped.
func (r *release) service() (files []file, err error) {
	for _, c := range copied {
		list, err := r.command(nil, "git", "ls-files", "-z", "--", c.from)
		if err != nil {
			return nil, err
		}
		if list == "" {
			return nil, fmt.Errorf("git tracks no file in %s", c.from)
		}
		for name := range strings.SplitSeq(strings.TrimSuffix(list, "\x00"), "\x00") {
			if forDevelopers.MatchString(name) {
				continue
			}
			source := filepath.Join(r.root, name)
			text, err := os.ReadFile(source)
			if err != nil {
				return nil, err
			}
			files = append(files, file{c.to + strings.TrimPrefix(name, c.from), source, bytes.HasPrefix(text, []byte("#!"))})
		}
	}
	return files, nil
}

// completions says where each shell looks for them. Debian has another place for zsh: see debContents.
var completions = []struct{ shell, path string }{
	{"bash", "usr/share/bash-completion/completions/printq"},
	{"fish", "usr/share/fish/vendor_completions.d/printq.fish"},
	{"zsh", "usr/share/zsh/site-functions/_printq"},
}

// help returns the completions and the man pages, which a printq that runs on this machine writes.
func (r *release) help(program string) (files []file, err error) {
	for _, c := range completions {
		script, err := r.command(nil, program, "completion", c.shell)
		if err != nil {
			return nil, err
		}
		f, err := r.generate(c.path, []byte(script))
		if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	pages, err := r.manPages(program)
	return append(files, pages...), err
}

func (r *release) manPages(program string) (files []file, err error) {
	dir, err := os.MkdirTemp(r.work, "man-")
	if err != nil {
		return nil, err
	}
	if _, err := r.command([]string{fmt.Sprint("SOURCE_DATE_EPOCH=", r.date.Unix()), "TZ=UTC"}, program, "manual", dir); err != nil {
		return nil, err
	}
	pages, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, page := range pages {
		text, err := os.ReadFile(filepath.Join(dir, page.Name()))
		if err != nil {
			return nil, err
		}
		section := strings.TrimPrefix(path.Ext(page.Name()), ".")
		f, err := r.generate("usr/share/man/man"+section+"/"+page.Name()+".gz", gzipped(text))
		if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	return files, nil
}

// generate returns a file with the given content.
func (r *release) generate(path string, content []byte) (file, error) {
	dir, err := os.MkdirTemp(r.work, "file-")
	if err != nil {
		return file{}, err
	}
	f := file{path: path, source: filepath.Join(dir, "content")}
	return f, os.WriteFile(f.source, content, 0o600)
}

func gzipped(content []byte) []byte {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestCompression) // a valid level
	_, _ = w.Write(content)                               // a buffer does not fail
	_ = w.Close()
	return b.Bytes()
}
