package http

import (
	"bufio"
	"fmt"
	nethttp "net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/gorilla/mux"

	"printq/http/nodetest"
	"printq/integration/testsize"
)

// echoRouters returns a router and a ServeMux for the API's routes. Their handlers answer with the route and its variables,
// or with the allowed methods.
func echoRouters(t *testing.T) (*router, *nethttp.ServeMux) {
	ours, standard := &router{routes: mux.NewRouter()}, nethttp.NewServeMux()
	for _, route := range newServer(t, nodetest.New()).routes() {
		if strings.Contains(route.Path, "}.") { // ServeMux has no variables for part of a segment
			continue
		}
		echo := func(w nethttp.ResponseWriter, r *nethttp.Request) {
			for segment := range strings.SplitSeq(route.Path, "/") {
				fmt.Fprintf(w, "%s=%q ", segment, r.PathValue(strings.Trim(segment, "{}")))
			}
		}
		ours.handle(route, nethttp.HandlerFunc(echo))
		pattern := route.Path
		if strings.HasSuffix(pattern, "/") {
			pattern += "{$}"
		}
		for method := range strings.FieldsSeq(route.Methods) {
			standard.HandleFunc(method+" "+pattern, echo)
		}
	}
	ours.unmatched = nethttp.HandlerFunc(func(w nethttp.ResponseWriter, r *nethttp.Request) { fmt.Fprint(w, ours.allowed(r)) })
	standard.HandleFunc("/", func(w nethttp.ResponseWriter, r *nethttp.Request) {
		fmt.Fprint(w, slices.DeleteFunc([]string{"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE"}, func(method string) bool {
			_, pattern := standard.Handler(&nethttp.Request{Method: method, URL: r.URL})
			return pattern == "/"
		}))
	})
	return ours, standard
}

// oddTargets returns a route's path, cut short, extended, and with each segment replaced by unusual ones.
func oddTargets(path string) (targets []string) {
	segments := strings.Split(strings.NewReplacer("{", "", "}", "").Replace(path), "/")
	for i := 1; i < len(segments); i++ {
		s := segments[i]
		var escaped string
		for _, c := range []byte(s) {
			escaped += fmt.Sprintf("%%%02x", c)
		}
		for _, odd := range []string{
			s, escaped, strings.ToUpper(s), "", "/" + s, s + "/", s + "/.", "x/../" + s, s + "%2F", s + "%0A",
			"..", "%2e%2e", "%2F", "a%2Fb", "a%252Fb", "/a%20b", "a+b;c,d", "ü%2F%ff",
		} {
			front := strings.Join(segments[:i], "/") + "/" + odd
			targets = append(targets, front, strings.Join(append([]string{front}, segments[i+1:]...), "/")+"?a=%2F&b")
		}
	}
	return targets
}

func TestRouterAnswersAsServeMux(t *testing.T) {
	testsize.NeedFull(t, "it sends every method to many spellings of each route")
	ours, standard := echoRouters(t)
	targets := []string{"*", "localhost:631", "http://localhost", "http://localhost?a", "http://localhost//livez", "/console?"}
	for _, route := range newServer(t, nodetest.New()).routes() {
		targets = append(targets, oddTargets(route.Path)...)
	}
	slices.Sort(targets)
	for _, target := range slices.Compact(targets) {
		for _, method := range []string{"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "CONNECT", "get"} {
			r, err := nethttp.ReadRequest(bufio.NewReader(strings.NewReader(method + " " + target + " HTTP/1.1\r\nHost: localhost\r\n\r\n")))
			if err != nil {
				t.Fatal(err)
			}
			answer := func(h nethttp.Handler) string {
				w := httptest.NewRecorder()
				h.ServeHTTP(w, r.Clone(t.Context()))
				return fmt.Sprint(w.Code, w.Header(), w.Body)
			}
			if got, want := answer(ours), answer(standard); got != want {
				t.Fatalf("%s %s:\n got %s\nwant %s", method, target, got, want)
			}
		}
	}
}
