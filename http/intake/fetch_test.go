package intake

import (
	"context"
	"errors"
	"io"
	nethttp "net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"
	"time"
)

func fetcher(t *testing.T, places ...string) *Fetcher {
	t.Helper()
	f, err := NewFetcher(places...)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func read(t *testing.T, f *Fetcher, uri string) (string, error) {
	t.Helper()
	r, err := f.Open(t.Context(), uri)
	if err != nil {
		return "", err
	}
	defer r.Close()
	b, err := io.ReadAll(r)
	return string(b), err
}

// TestPlaces: nothing outside the allowed places is fetched.
func TestPlaces(t *testing.T) {
	f := fetcher(t, "http://docs.example/labels/", "https://docs.example:8443", "http://old.example/pub/form.pdf")
	for uri, want := range map[string]error{
		"http://docs.example/labels/a.pdf":            nil,
		"http://DOCS.example:80/labels/b/c.pdf?x=1":   nil,
		"https://docs.example:8443/any/thing":         nil,
		"http://old.example/pub/form.pdf":             nil,
		"http://old.example/pub/form.pdf.secret":      errFetchPlace,
		"http://docs.example/labels":                  errFetchPlace,
		"http://docs.example/labelsecret/a":           errFetchPlace,
		"http://docs.example/labels/../secret":        errFetchPlace,
		"http://docs.example/labels/%2e%2e/secret":    errFetchPlace,
		"http://docs.example/labels/..%2fsecret":      errFetchPlace,
		`http://docs.example/labels/..%5csecret`:      errFetchPlace,
		"http://docs.example:8080/labels/a.pdf":       errFetchPlace,
		"http://docs.example.evil.example/labels/a":   errFetchPlace,
		"http://docs.example@evil.example/labels/a":   errFetchPlace,
		"http://ann:secret@docs.example/labels/a":     errFetchPlace,
		"http://169.254.169.254/labels/a":             errFetchPlace,
		"https://docs.example/labels/a.pdf":           errFetchPlace,
		"http://old.example/pub/form.pdf%0d%0aDELE a": errFetchPlace,
		"ftp://docs.example/labels/a.pdf":             errFetchPlace,
		"file:///etc/passwd":                          ErrFetchScheme,
		"bogus://bogus":                               ErrFetchScheme,
		"":                                            ErrFetchScheme,
		"http://[":                                    errFetchPlace,
	} {
		if err := f.Check(uri); !errors.Is(err, want) {
			t.Errorf("%q: %v, want %v", uri, err, want)
		}
	}
	nowhere := fetcher(t)
	for uri, want := range map[string]error{"http://127.0.0.1/a": errFetchPlace, "ftp://127.0.0.1/a": errFetchPlace, "file:///etc/passwd": ErrFetchScheme} {
		if err := nowhere.Check(uri); !errors.Is(err, want) {
			t.Errorf("without places, %q: %v, want %v", uri, err, want)
		}
	}
}

func TestNoPlaces(t *testing.T) {
	for _, text := range []string{"", "docs.example", "file:///", "http://", "http://a@b/", "http://b/?q", "http://b/a/../c", "gopher://b/", "ftp://b/"} {
		if _, err := NewFetcher(text); err == nil {
			t.Errorf("%q is accepted as a place", text)
		}
	}
}

func TestHTTP(t *testing.T) {
	mux := nethttp.NewServeMux()
	elsewhere := httptest.NewServer(nethttp.HandlerFunc(func(nethttp.ResponseWriter, *nethttp.Request) { t.Error("a server outside the place was asked") }))
	defer elsewhere.Close()
	server := httptest.NewServer(mux)
	defer server.Close()
	mux.HandleFunc("/docs/a.pdf", func(w nethttp.ResponseWriter, _ *nethttp.Request) { io.WriteString(w, "a document") })
	mux.Handle("/docs/moved", nethttp.RedirectHandler("/docs/a.pdf", nethttp.StatusFound))
	mux.Handle("/docs/away", nethttp.RedirectHandler(elsewhere.URL+"/docs/a.pdf", nethttp.StatusFound))
	mux.Handle("/docs/out", nethttp.RedirectHandler("/secret", nethttp.StatusFound))
	mux.Handle("/docs/round", nethttp.RedirectHandler("/docs/round", nethttp.StatusFound))
	mux.HandleFunc("/docs/short", func(w nethttp.ResponseWriter, _ *nethttp.Request) {
		w.Header().Set("Content-Length", "99")
		io.WriteString(w, "half")
	})
	mux.HandleFunc("/secret", func(nethttp.ResponseWriter, *nethttp.Request) { t.Error("a document outside the place was requested") })
	f := fetcher(t, server.URL+"/docs/")
	for path, want := range map[string]string{"a.pdf": "a document", "moved": "a document"} {
		if got, err := read(t, f, server.URL+"/docs/"+path); got != want || err != nil {
			t.Errorf("%s: %q, %v", path, got, err)
		}
	}
	for path, want := range map[string]error{"away": errFetchPlace, "out": errFetchPlace, "none": errFetchAccess, "round": errFetchAccess, "short": io.ErrUnexpectedEOF} {
		if got, err := read(t, f, server.URL+"/docs/"+path); !errors.Is(err, want) {
			t.Errorf("%s: %q, %v, want %v", path, got, err, want)
		}
	}
}

// TestEnds: a silent server does not keep a caller longer than its context.
func TestEnds(t *testing.T) {
	silent := httptest.NewServer(nethttp.HandlerFunc(func(_ nethttp.ResponseWriter, r *nethttp.Request) { <-r.Context().Done() }))
	defer silent.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if _, err := fetcher(t, silent.URL).Open(ctx, silent.URL+"/a"); !errors.Is(err, errFetchAccess) {
		t.Error(err)
	}
}

// FuzzParse: an allowed URI is on the place's host and port and in its folder, however it is written.
func FuzzParse(f *testing.F) {
	for _, uri := range []string{
		"http://docs.example/labels/a", "http://docs.example:80/labels/%2e%2e/a", "http://docs.example/labels//a", "http://docs.example\\@b/labels/",
		"http://[::1]/labels/", "HTTP://DOCS.EXAMPLE/labels/x", "http://docs.example/labels/a%0a", "//docs.example/labels/a", "http:docs.example/labels/a",
	} {
		f.Add(uri)
	}
	from, err := NewFetcher("http://docs.example/labels/")
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, uri string) {
		u, err := from.parse(uri)
		if err != nil {
			return
		}
		r, err := nethttp.NewRequest(nethttp.MethodGet, u.String(), nil)
		if err != nil {
			t.Fatalf("%q is allowed but cannot be requested: %v", uri, err)
		}
		if host := r.URL.Hostname(); !strings.EqualFold(host, "docs.example") || r.URL.Port() != "" && r.URL.Port() != "80" || r.URL.User != nil {
			t.Errorf("%q is allowed and asks %q", uri, r.URL.Host)
		}
		for _, p := range []string{r.URL.Path, r.URL.EscapedPath()} {
			if clean := path.Clean(p); clean+"/" != "/labels/" && !strings.HasPrefix(clean, "/labels/") {
				t.Errorf("%q is allowed and asks for %q", uri, p)
			}
		}
	})
}
