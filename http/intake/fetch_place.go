package intake

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
)

// ports are the schemes of places, with their default ports.
var ports = map[string]string{"http": "80", "https": "443"}

// A place is a document that may be fetched, or a folder with everything below it.
type place struct {
	scheme, host string // the host with its port
	path         string // of a folder if it ends in a slash
}

func parsePlace(text string) (place, error) {
	u, err := url.Parse(text)
	if err != nil || ports[u.Scheme] == "" || u.Hostname() == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" || !isPlainPath(u.Path) {
		return place{}, fmt.Errorf("%.256q is not a place to fetch documents from: want http://HOST/FOLDER/ or https://HOST/FOLDER/", text)
	}
	return place{scheme: u.Scheme, host: hostOf(u), path: cmp.Or(u.Path, "/")}, nil
}

func hostOf(u *url.URL) string {
	return net.JoinHostPort(strings.ToLower(u.Hostname()), cmp.Or(u.Port(), ports[u.Scheme]))
}

// isPlainPath reports whether a path has no control characters, backslashes or dot segments, which could lead a server out
// of the folder.
func isPlainPath(path string) bool {
	if strings.ContainsFunc(path, func(r rune) bool { return r < ' ' || r == 0x7f || r == '\\' }) {
		return false
	}
	return !slices.ContainsFunc(strings.Split(path, "/"), func(s string) bool { return s == "." || s == ".." })
}

func (p place) contains(u *url.URL) bool {
	if u.Scheme != p.scheme || hostOf(u) != p.host || u.User != nil || !isPlainPath(u.Path) {
		return false
	}
	return u.Path == p.path || strings.HasSuffix(p.path, "/") && strings.HasPrefix(u.Path, p.path)
}
