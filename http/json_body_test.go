package http

import (
	"fmt"
	"io"
	"net/http/httptest"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/http/rest/printers"
)

// commas returns n elements between commas. An element may have a verb for its number.
func commas(element string, n int) string {
	if !strings.Contains(element, "%") {
		return strings.Repeat(element+",", n-1) + element
	}
	elements := make([]string, n)
	for i := range elements {
		elements[i] = fmt.Sprintf(element, i)
	}
	return strings.Join(elements, ",")
}

// allocated returns how many bytes f allocates, including garbage.
func allocated(f func()) int {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return int(after.TotalAlloc - before.TotalAlloc)
}

// A body with too many values is refused before they are built, so it costs only a few copies of its bytes.
func TestLongListsTakeLittleMemory(t *testing.T) {
	factor := 12
	if info, ok := debug.ReadBuildInfo(); ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		factor = 20 // the race detector turns off optimizations that save allocations
	}
	const check, submit, batch = "/v1/printers:check", "/v1/printers/p/jobs:json", "/v1/printers/p/jobs:batch"
	const multipart = "Content-Type: multipart/form-data; boundary=b"
	longHeader := "--b\r\nContent-Type: text/plain" + strings.ReplaceAll(commas(";p%d=1", 100_000), ",", "") + "\r\n\r\nx\r\n--b--\r\n"
	s := newServer(t, nodetest.New("p"))
	for _, c := range []struct{ name, path, body, words string }{
		{"changes", check, `{"changes":[` + commas(`{}`, 1_000_000) + `]}`, "50000 elements"},
		{"one change too many", check, `{"changes":[` + commas(`{}`, 50_001) + `]}`, "50000 elements"},
		{"actions", check, `{"changes":[{"actions":[` + commas(`""`, 1_000_000) + `]}]}`, "50000 elements"},
		{"settings", check, `{"changes":[{"patch":{` + commas(`"%d":0`, 200_000) + `}}]}`, "50000 elements"},
		{"devices", check, `{"changes":[{"name":"p","patch":{"devices":[` + commas(`""`, 1_000_000) + `]}}]}`, "50000 elements"},
		{"many short lists", check, `{"changes":[` + commas(`{"actions":[`+commas(`""`, 1000)+`]}`, 1700) + `]}`, "1600000 values"},
		{"nesting", check, `{"changes":[{"patch":{"info":` + strings.Repeat("[", 9000), "16 deep"},
		{"options", submit, `{"text":"x","options":{` + commas(`"%d":""`, 200_000) + `}}`, "4096 values"},
		{"bytes as numbers", submit, `{"content":[` + commas(`0`, 1_000_000) + `]}`, "4096 values"},
		{"header in a form", "/v1/printers/p/jobs", longHeader, "header of more than"},
		{"header in a batch", batch, longHeader, "header of more than"},
	} {
		var w *httptest.ResponseRecorder
		used := allocated(func() { w = ask(s, "POST", c.path, c.body, multipart) })
		if most := factor*len(c.body) + 1<<20; used > most || w.Code != 400 || !strings.Contains(w.Body.String(), c.words) {
			t.Errorf("%s: allocated %d bytes, at most %d are allowed: %d %.200s", c.name, used, most, w.Code, w.Body)
		}
	}
	fields := strings.Repeat("--b\r\nContent-Disposition: form-data; name=hold\r\n\r\ntrue\r\n", 50_001)
	if w := ask(s, "POST", batch, fields, multipart); w.Code != 400 || !strings.Contains(w.Body.String(), "50000 parts") {
		t.Errorf("endless fields: %d %s", w.Code, w.Body)
	}
}

// A new route is in this test unless it is listed as one without a JSON body.
func TestEveryBodyIsCounted(t *testing.T) {
	others := []string{"/v1/printers/{printer}/jobs", "/v1/printers/{printer}/jobs:batch", "/v1/printers/{printer}/preview", "/v1/session"}
	others = append(others, "/v1/targets/{target}/test") // reads no body
	others = append(others, "/v1/sign-in")               // it counts, but does not repeat the decoder's error, which may quote a password

	others = append(others, "/v1/sign-in/code", "/v1/sign-in/code/check") // the same, for a sign-in code
	s := newServer(t, nodetest.New("p"), withNotifier)
	for _, r := range s.routes() {
		path := regexp.MustCompile(`\{\w+\}`).ReplaceAllString(strings.Replace(r.Path, "{printer}", "p", 1), "1")
		for method := range strings.FieldsSeq(r.Methods) {
			if method == "GET" || method == "HEAD" || slices.Contains(others, r.Path) {
				continue
			}
			if w := ask(s, method, path, strings.Repeat("[", 17)); !strings.Contains(w.Body.String(), "16 deep") {
				t.Errorf("%s %s: %d %.150s", method, r.Path, w.Code, w.Body)
			}
		}
	}
}

// A short change stands for all the settings of its printer, in its command and in the answer.
func TestCheckNamesAPrinterFewTimes(t *testing.T) {
	w := ask(newServer(t, nodetest.New("p")), "POST", "/v1/printers:check", `{"changes":[`+commas(`{"name":"p"}`, 50_000)+`]}`)
	checks := decodeAs[api.PrinterChecks](t, w).Checks
	if len(checks) != 50_000 || checks[3].Printer == nil || checks[4].Printer != nil || checks[4].Problem.Status != 400 {
		t.Errorf("%d %.2000s", w.Code, w.Body)
	}
}

func TestChecksAtATime(t *testing.T) {
	s := newServer(t, nodetest.New("p"))
	done := make(chan int)
	var bodies []*io.PipeWriter
	for range printers.MaxChecks {
		r, body := io.Pipe()
		bodies = append(bodies, body)
		go func() {
			w, request := httptest.NewRecorder(), httptest.NewRequest("POST", "http://localhost/v1/printers:check", r)
			request.RemoteAddr = "127.0.0.1:1"
			s.Handler().ServeHTTP(w, request)
			r.Close()
			done <- w.Code
		}()
		io.WriteString(body, "{}") // returns when the server reads
	}
	if w := ask(s, "POST", "/v1/printers:check", "{}"); w.Code != 503 {
		t.Errorf("one more: %d %s", w.Code, w.Body)
	}
	for _, body := range bodies {
		body.Close()
		if code := <-done; code != 200 {
			t.Errorf("a slow one: %d", code)
		}
	}
	if w := ask(s, "POST", "/v1/printers:check", "{}"); w.Code != 200 {
		t.Errorf("afterwards: %d %s", w.Code, w.Body)
	}
}
