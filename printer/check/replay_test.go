package check

import (
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"printq/printer/ipp"
	"printq/printer/reach"
	"printq/printer/stream"
	"printq/printer/uri"
)

func written(t testing.TB, r Record) string {
	t.Helper()
	var file strings.Builder
	if err := r.Write(&file); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

func mustRead(t testing.TB, file string) Record {
	t.Helper()
	r, err := Read(strings.NewReader(file))
	if err != nil {
		t.Fatalf("%v:\n%s", err, file)
	}
	return r
}

// mustOpen returns the driver's device for a URI, without connecting to it. Package printer would do that, but it imports this one.
func mustOpen(t testing.TB, uri string) *stream.Device {
	t.Helper()
	scheme, rest, _ := strings.Cut(uri, ":")
	address, query, _ := strings.Cut(rest, "?")
	options, _ := url.ParseQuery(query)
	options.Del("member") // these are for package printer
	options.Del("poll")
	open := stream.Socket
	if scheme == "file" {
		open = stream.File
	}
	d, err := open(address, options, reach.Unlimited())
	if err != nil {
		t.Fatalf("%s: %v", uri, err)
	}
	return d
}

// mustOpenFor returns the URI that a verdict recommends, which the driver must accept.
func mustOpenFor(t testing.TB, r Record, v Verdict) string {
	t.Helper()
	proposed := v.URI(map[string]string{"socket": address, "file": "file:/dev/usb/lp0", "ipp": office}[r.Device])
	if r.Device != "ipp" {
		mustOpen(t, proposed)
	} else if _, err := ipp.Parse(uri.Without(proposed, "jobs")); err != nil {
		t.Fatal(err)
	}
	return proposed
}

func shown(v Verdict) string {
	var text strings.Builder
	for _, f := range v.Findings {
		fmt.Fprintf(&text, "%-7s  %-15s  %s\n", f.Result, f.Topic, f.Text)
	}
	fmt.Fprintf(&text, "promise: %s\n", v.Promise)
	if v.Promise == "" {
		fmt.Fprintln(&text, v.Sentence)
	}
	return text.String()
}

// records returns the files of all records by their paths.
func records(t testing.TB) map[string]string {
	t.Helper()
	paths, _ := filepath.Glob("testdata/*.json")
	if len(paths) == 0 {
		t.Fatal("there are no records")
	}
	files := map[string]string{}
	for _, path := range paths {
		file, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		files[path] = string(file)
	}
	return files
}

// TestReplay judges each record in testdata, and compares the verdict with the file beside it.
func TestReplay(t *testing.T) {
	for path, file := range records(t) {
		t.Run(filepath.Base(path), func(t *testing.T) {
			r := mustRead(t, file)
			v := Judge(r)
			uri := mustOpenFor(t, r, v)
			golden(t, strings.TrimSuffix(path, ".json")+".verdict", shown(v)+"device: "+uri+"\n")
		})
	}
}
