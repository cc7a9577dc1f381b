package ipp

import (
	"crypto/sha1"
	"fmt"
	"net"
	nethttp "net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
)

// A base is the address by which a client reached this server. The URIs in a response begin with it, so that they work for
// that client.
type base struct {
	host   string // with port
	secure bool
}

func baseOf(r *nethttp.Request) base { return newBase(r.Host, r.TLS != nil) }

// newBase returns the base for a host with or without a port.
func newBase(host string, secure bool) base {
	if _, _, err := net.SplitHostPort(host); err == nil {
		return base{host, secure}
	}
	// A Host header without a port means HTTP's port. An ipp URI without a port would mean 631.
	port := "80"
	if secure {
		port = "443"
	}
	if host == "" {
		host = "localhost"
	}
	return base{net.JoinHostPort(strings.Trim(host, "[]"), port), secure}
}

func (b base) uri(scheme string, path ...string) string {
	if b.secure {
		scheme += "s"
	}
	return (&url.URL{Scheme: scheme, Host: b.host}).JoinPath(path...).String()
}

func (b base) printer(name string) string { return b.uri("ipp", "ipp", "print", url.PathEscape(name)) }

func (b base) job(id uint64) string { return b.uri("ipp", "jobs", strconv.FormatUint(id, 10)) }

// A target is the printer or job that a request operates on.
type target struct {
	printer string // empty: none was named
	job     uint64 // 0: none was named
	// own says that all jobs of the client's user are meant, as by CUPS's "lprm -".
	own bool
	// asCUPS says that the URI has the form of a CUPS server's, so the client may know no other server.
	asCUPS bool
	// server says that the URI is that of the whole server. If an operation needs a printer, it is the default one.
	server bool
	// foreign is the URI if it names no printer, and another host than the one that the client connected to.
	foreign string
}

// target reads job-uri, or printer-uri with job-id. The host in a URI does not matter if its path names a printer or a
// job, because every member answers for all of them. CUPS's own operations may leave out the target.
func (q *request) target() (t target, err error) {
	uri, given, err := valueOf[goipp.String](q.operation, "job-uri", goipp.TagURI)
	if err != nil {
		return t, err
	}
	if given && !q.describesNewJob() {
		return parseJobURI(string(uri))
	}
	uri, given, err = valueOf[goipp.String](q.operation, "printer-uri", goipp.TagURI)
	switch {
	case err != nil:
		return t, err
	case !given && q.op >= goipp.OpCupsGetDefault:
		return t, nil
	case !given:
		return t, badRequest("the request names no printer: printer-uri is missing")
	}
	switch t, err = parsePrinterURI(string(uri)); {
	case err != nil && (q.op == goipp.OpCupsGetDefault || q.op == goipp.OpCupsGetPrinters || q.op == goipp.OpCupsGetClasses):
		return target{}, nil // they need none
	case err != nil:
		return t, err
	}
	if t.printer == "" && !q.isOwn(string(uri)) {
		t.foreign = string(uri)
	}
	id, _, err := valueOf[goipp.Integer](q.operation, "job-id", goipp.TagInteger)
	if t.own = id == -1 && q.op == goipp.OpPurgeJobs; id < 0 && !t.own {
		err = badRequest("job-id must be at least 1, got %d", id)
	}
	t.job = uint64(max(id, 0)) // CUPS's "cancel -a" sends job-id 0 for no job
	return t, err
}

func parseJobURI(uri string) (target, error) {
	path, err := parsePath(uri)
	if err != nil {
		return target{}, err
	}
	id, ok := strings.CutPrefix(strings.TrimSuffix(path, "/"), "/jobs/")
	n, err := strconv.ParseUint(id, 10, 31)
	if !ok || err != nil || n == 0 {
		return target{}, fail(goipp.StatusErrorNotFound, "there is no job at %.256q: use ipp://HOST/jobs/ID", uri)
	}
	return target{job: n}, nil
}

func parsePrinterURI(uri string) (target, error) {
	path, err := parsePath(uri)
	if err != nil {
		return target{}, err
	}
	for _, prefix := range []string{"/ipp/print", "/printers", "/classes"} {
		name, ok := strings.CutPrefix(path, prefix)
		if ok && (name == "" || name[0] == '/') {
			name, asCUPS := strings.Trim(name, "/"), prefix != "/ipp/print"
			return target{printer: name, asCUPS: asCUPS, server: asCUPS && name == ""}, nil
		}
	}
	switch strings.Trim(path, "/") {
	case "", "jobs", "admin":
		return target{server: true}, nil
	case "ipp":
		return target{}, nil
	}
	return target{}, fail(goipp.StatusErrorNotFound, "there is no printer at %.256q: use ipp://HOST/ipp/print/NAME", uri)
}

// uriParts finds the scheme, the host with its port, and the path of a URI (RFC 3986, appendix B). Package url refuses hosts
// that clients send, such as libcups's [v1.fe80::1+eth0].
var uriParts = texts.LazyRegexp(`^(?:([^:/?#]+):)?(?://(?:[^/?#]*@)?([^/?#]*))?([^?#]*)`)

// parsePath returns the path of a URI, which may consist of nothing else.
func parsePath(uri string) (string, error) {
	parts := uriParts().FindStringSubmatch(uri)
	path, err := url.PathUnescape(parts[3])
	switch scheme := strings.ToLower(parts[1]); {
	case err != nil || uri == "":
		return "", badRequest("the URI %.256q is malformed: use ipp://HOST/ipp/print/NAME", uri)
	case scheme == "ipp", scheme == "ipps", scheme == "http", scheme == "https", strings.HasPrefix(uri, "/"):
		return path, nil
	}
	return "", fail(goipp.StatusErrorURIScheme, "the URI %.256q has an unsupported scheme: use ipp, ipps, http or https", uri)
}

// isOwn reports whether a URI names the server that the client connected to. A member does not know all its names, but the
// client says in the Host header which one it used, and a proxy that replaces that says it in X-Forwarded-Host. libcups calls
// any server localhost, with the default port or none.
func (q *request) isOwn(uri string) bool {
	host, port := splitHost(uriParts().FindStringSubmatch(uri)[2])
	if host == "" || host == "localhost" && (port == "" || port == "631") {
		return true
	}
	return slices.ContainsFunc([]string{q.base.host, q.forwardedHost}, func(own string) bool {
		ownHost, ownPort := splitHost(own)
		return host == ownHost && (port == ownPort || port == "" || ownPort == "")
	})
}

// splitHost returns a host in a form that can be compared, and its port if it has one.
func splitHost(s string) (host, port string) {
	host, port, err := net.SplitHostPort(s)
	if err != nil {
		host = strings.Trim(s, "[]")
	}
	if zone := strings.IndexAny(host, "%+"); zone >= 0 {
		host = strings.TrimPrefix(host[:zone], "v1.")
	}
	if ip := net.ParseIP(host); ip.IsLoopback() {
		host = "localhost"
	}
	return strings.ToLower(strings.TrimSuffix(host, ".")), port
}

// checkOwn refuses a target that may be a device or another server: it must not stand for the default printer here.
func (t target) checkOwn() error {
	if t.foreign == "" {
		return nil
	}
	return fail(goipp.StatusErrorNotFound, "%.128q is no printer of this server: use ipp://HOST/ipp/print/NAME", t.foreign)
}

// uuid returns a name-based UUID (RFC 9562 §5.5), which is the same on every member and after every restart.
func uuid(cluster, kind, name string) string {
	sum := sha1.Sum(fmt.Appendf(nil, "printq\x00%s\x00%s\x00%s", cluster, kind, name))
	b := sum[:16]
	b[6], b[8] = b[6]&0x0f|0x50, b[8]&0x3f|0x80
	return fmt.Sprintf("urn:uuid:%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}
