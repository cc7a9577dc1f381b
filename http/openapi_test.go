package http

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"net/http/httptest"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

type object = map[string]any

func openapiDocument(t testing.TB) object {
	t.Helper()
	var doc object
	if err := json.Unmarshal(openapiJSON, &doc); err != nil {
		t.Fatal(err)
	}
	return doc
}

// resolveRef returns the object that v refers to, or v itself if it is not a $ref.
func resolveRef(doc object, v any) object {
	o, _ := v.(object)
	ref, ok := o["$ref"].(string)
	if !ok {
		return o
	}
	at := doc
	for _, name := range strings.Split(strings.TrimPrefix(ref, "#/"), "/") {
		at, _ = at[name].(object)
	}
	if at == nil {
		panic("no " + ref)
	}
	return resolveRef(doc, at)
}

// conform compares a value with a schema and returns the differences. Unlike clients, it rejects undocumented
// properties.
func conform(doc object, schema any, v any, at string) []string {
	s := resolveRef(doc, schema)
	if choices, ok := s["oneOf"].([]any); ok {
		return conformToOne(doc, choices, v, at)
	}
	if values, ok := s["enum"].([]any); ok && !slices.Contains(values, v) {
		return []string{fmt.Sprintf("%s: %v is not one of %v", at, v, values)}
	}
	var errs []string
	switch v := v.(type) {
	case object:
		props, _ := s["properties"].(object)
		required, _ := s["required"].([]any)
		for _, name := range required {
			if _, ok := v[name.(string)]; !ok {
				errs = append(errs, fmt.Sprintf("%s: %v is missing", at, name))
			}
		}
		for name, value := range v {
			if props[name] == nil && len(props) > 0 && s["additionalProperties"] != true {
				errs = append(errs, fmt.Sprintf("%s: %s is not documented", at, name))
			} else if props[name] != nil {
				errs = append(errs, conform(doc, props[name], value, at+"."+name)...)
			}
		}
		return append(errs, wrongType(s, "object", at)...)
	case []any:
		for i, item := range v {
			errs = append(errs, conform(doc, s["items"], item, fmt.Sprintf("%s[%d]", at, i))...)
		}
		return append(errs, wrongType(s, "array", at)...)
	case string:
		if pattern, ok := s["pattern"].(string); ok && !regexp.MustCompile(pattern).MatchString(v) {
			errs = append(errs, fmt.Sprintf("%s: %q does not match %s", at, v, pattern))
		}
		if _, err := time.Parse(time.RFC3339Nano, v); s["format"] == "date-time" && (err != nil || !strings.HasSuffix(v, "Z")) {
			errs = append(errs, fmt.Sprintf("%s: %q is not a time in UTC", at, v))
		}
		return append(errs, wrongType(s, "string", at)...)
	case float64:
		return wrongType(s, "integer", at)
	case bool:
		return wrongType(s, "boolean", at)
	}
	return []string{fmt.Sprintf("%s: %T", at, v)}
}

// conformToOne requires that exactly one of the choices fits. Clients accept undocumented properties, so an object must not
// even have the required properties of another choice.
func conformToOne(doc object, choices []any, v any, at string) []string {
	fields, _ := v.(object)
	fitting := slices.DeleteFunc(slices.Clone(choices), func(choice any) bool {
		required, _ := resolveRef(doc, choice)["required"].([]any)
		return slices.ContainsFunc(required, func(name any) bool { return fields[name.(string)] == nil })
	})
	if len(fitting) != 1 {
		return []string{fmt.Sprintf("%s: %v fits %d choices", at, v, len(fitting))}
	}
	return conform(doc, fitting[0], v, at)
}

func wrongType(s object, got, at string) []string {
	if s["type"] != got {
		return []string{fmt.Sprintf("%s: is a %s, but documented as %v", at, got, s["type"])}
	}
	return nil
}

// TestConformFindsFaults shows that conform notices differences.
func TestConformFindsFaults(t *testing.T) {
	doc := openapiDocument(t)
	for _, body := range []string{
		`{}`, `{"index":1,"term":2,"time":"yesterday"}`, `{"index":"1","term":2,"time":"2026-01-02T03:04:05Z"}`,
		`{"index":1,"term":2,"time":"2026-01-02T03:04:05Z","more":1}`, `[]`, `{"index":1,"term":2,"time":"2026-01-02T03:04:05+01:00"}`,
	} {
		var v any
		json.Unmarshal([]byte(body), &v)
		if conform(doc, object{"$ref": "#/components/schemas/Submitted"}, v, "") == nil {
			t.Errorf("%s was accepted", body)
		}
	}
}

func TestRoutesAreDocumented(t *testing.T) {
	routed, documented := map[string]bool{}, map[string]bool{}
	s := newServer(t, nodetest.New())
	for _, r := range s.routes() {
		for _, method := range strings.Fields(r.Methods) {
			if method != "HEAD" && r.Path != "/console/" { // a page, and linters reject its trailing slash
				routed[method+" "+r.Path] = true
			}
		}
	}
	ids := map[any]bool{}
	for path, item := range openapiDocument(t)["paths"].(object) {
		for method, op := range item.(object) {
			documented[strings.ToUpper(method)+" "+path] = true
			if id := op.(object)["operationId"]; ids[id] {
				t.Errorf("there are two operations %v", id)
			} else {
				ids[id] = true
			}
		}
	}
	if !reflect.DeepEqual(routed, documented) {
		t.Errorf("routed     %v\ndocumented %v", routed, documented)
	}
}

// checkResponse compares a response with the documentation of its operation.
func checkResponse(t *testing.T, doc object, method, path string, w *httptest.ResponseRecorder) {
	t.Helper()
	responses := doc["paths"].(object)[path].(object)[strings.ToLower(method)].(object)["responses"].(object)
	documented, ok := responses[fmt.Sprint(w.Code)]
	if !ok && w.Code < 400 {
		t.Errorf("%s %s: status %d is not documented", method, path, w.Code)
		return
	} else if !ok {
		documented = responses["default"]
	}
	content, _ := resolveRef(doc, documented)["content"].(object)
	if len(content) == 0 && w.Body.Len() == 0 {
		return
	}
	kind, _, _ := strings.Cut(w.Header().Get("Content-Type"), ";")
	media, ok := content[kind].(object)
	if !ok && content["*/*"] == nil {
		t.Errorf("%s %s: %s is not documented", method, path, kind)
	}
	schema := media["schema"]
	if schema == nil {
		return
	}
	values := [][]byte{bytes.TrimPrefix(w.Body.Bytes(), []byte("data: "))}
	if kind == api.TypeNDJSON { // the schema describes one line
		values = bytes.Split(bytes.TrimSpace(w.Body.Bytes()), []byte("\n"))
	}
	for _, text := range values {
		var v any
		if err := json.Unmarshal(text, &v); err != nil {
			t.Errorf("%s %s: %v", method, path, err)
			return
		}
		for _, err := range conform(doc, schema, v, path) {
			t.Error(err)
		}
	}
}

// A fullNode sets every optional field of job 1 and of printer p.
type fullNode struct{ *nodetest.Node }

func (n fullNode) Job(id uint64) (*node.JobStatus, error) {
	job, err := n.Node.Job(id)
	if err == nil && id == 1 {
		job.Owner = "o"
		job.Reason, job.Name, job.Of, job.Ttl, job.Stopping, job.MoveTo, job.Ended, job.DocumentGone = "r", "n", 7, 5, 3, "q", 1e18, true
		job.InDoubt = &queuepb.Doubt{Copy: 1, From: 2, To: 3}
		job.DuplicateOf, job.Began = 3, 1e18
	}
	return job, err
}

func (n fullNode) Printer(name string) (*node.PrinterStatus, error) {
	p, err := n.Node.Printer(name)
	if err == nil && name == "p" {
		p.Default, p.Description = true, &queuepb.PrinterDescription{Info: "i", Location: "l"}
		p.Devices = []*queue.Device{{
			Id: 1, Uri: "u", Identity: "i", Epoch: "e", Job: 1, Attempt: 2, Progress: 3, Recovering: true, Reason: "r", Detail: "d", Stopped: true,
		}}
	}
	return p, err
}

func TestResponsesAreAsDocumented(t *testing.T) {
	doc := openapiDocument(t)
	n := nodetest.New("p", "r")
	submitJob(t, n, "p")
	n.Start("p")
	n.Commit(&queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: "p"}}})
	n.End("p", &queuepb.Done{Stopped: true, Unclear: true, Failure: "media-jam"}) // for resolve
	n.Commit(&queuepb.Command{Body: &queuepb.Command_SetPerson{SetPerson: &queuepb.SetPerson{Account: &queuepb.Account{Source: "ldap", Subject: "1", Login: "zoe"}}}})
	s := newServer(t, fullNode{n}, withSnapshot("state", nil), withNotifier, withPPD)
	body, header := form(t, part{name: "file", file: "1", body: "x"}, part{name: "file", file: "2"})
	tested := map[string]bool{}
	for _, row := range []struct{ method, path, target, body, header string }{
		{"POST", "/v1/printers/{printer}/jobs", "/v1/printers/p/jobs", "x", ""},
		{"POST", "/v1/printers/{printer}/jobs", "/v1/printers/none/jobs", "x", ""},
		{"PUT", "/v1/printers/{printer}/jobs", "/v1/printers/p/jobs", "x", ""},
		{"POST", "/v1/printers/{printer}/jobs:batch", "/v1/printers/p/jobs:batch", body, header},
		{"POST", "/v1/printers/{printer}/preview", "/v1/printers/p/preview", "x", ""},
		{"GET", "/v1/jobs", "/v1/jobs?limit=2", "", ""},
		{"GET", "/v1/jobs/{id}", "/v1/jobs/1", "", ""},
		{"GET", "/v1/jobs/{id}", "/v1/jobs/99", "", ""},
		{"GET", "/v1/jobs/{id}/document", "/v1/jobs/2/document", "", ""},
		{"GET", "/v1/jobs/{id}/document", "/v1/jobs/2/document", "", "Range: bytes=0-0"},
		{"GET", "/v1/jobs/{id}/document", "/v1/jobs/1/document", "", ""},
		{"GET", "/v1/jobs/{id}/pages/{page}", "/v1/jobs/2/pages/1", "", ""},
		{"POST", "/v1/printers/{printer}/jobs", "/v1/printers/p/jobs", "^XA^FDx^FS^XZ", ""},
		{"GET", "/v1/jobs/{id}/pages/{page}/fields", "/v1/jobs/5/pages/1/fields", "", ""},
		{"GET", "/v1/jobs/{id}/events", "/v1/jobs/2/events", "", ""},
		{"POST", "/v1/jobs/{id}/hold", "/v1/jobs/2/hold", "{}", ""},
		{"POST", "/v1/jobs/{id}/release", "/v1/jobs/2/release", "", ""},
		{"POST", "/v1/jobs/{id}/priority", "/v1/jobs/2/priority", `{"priority":90}`, ""},
		{"POST", "/v1/jobs/{id}/move", "/v1/jobs/2/move", `{"printer":"r"}`, ""},
		{"POST", "/v1/jobs/{id}/step-aside", "/v1/jobs/1/step-aside", "", ""},
		{"POST", "/v1/jobs/{id}/resolve", "/v1/jobs/1/resolve", `{"done":true}`, ""},
		{"POST", "/v1/jobs/{id}/cancel", "/v1/jobs/2/cancel", `{"for":"eve"}`, ""},
		{"POST", "/v1/jobs/{id}/cancel", "/v1/jobs/2/cancel", ``, ""},
		{"POST", "/v1/jobs:cancel", "/v1/jobs:cancel", `{"printer":"p","jobs":[2,999]}`, ""},
		{"POST", "/v1/jobs:hold", "/v1/jobs:hold", `{"under":"w7"}`, ""},
		{"POST", "/v1/jobs:release", "/v1/jobs:release", `{"jobs":[2]}`, ""},
		{"POST", "/v1/jobs:move", "/v1/jobs:move", `{"under":"w7","to":"p"}`, ""},
		{"POST", "/v1/jobs:reprint", "/v1/jobs:reprint", `{"under":"w7"}`, ""},
		{"POST", "/v1/jobs/{id}/reprint", "/v1/jobs/2/reprint", ``, ""},
		{"GET", "/v1/printers", "/v1/printers", "", ""},
		{"GET", "/v1/printers/{printer}", "/v1/printers/p", "", ""},
		{"PUT", "/v1/printers/{printer}", "/v1/printers/q", `{"device":"tray:/q"}`, ""},
		{"PATCH", "/v1/printers/{printer}", "/v1/printers/q", `{"ttl":"1h"}`, ""},
		{"PATCH", "/v1/printers/{printer}", "/v1/printers/q", `{"ttl":"2h"}`, `If-Match: "old"`},
		{"POST", "/v1/printers:check", "/v1/printers:check", `{"changes":[{"name":"q"},{"name":"none"}]}`, ""},
		{"POST", "/v1/printers:detect", "/v1/printers:detect", `{"address":"10.0.1.999"}`, ""},
		{"POST", "/v1/printers/{printer}/checks", "/v1/printers/q/checks", "", ""},
		{"GET", "/v1/printers/{printer}/checks/{id}", "/v1/printers/q/checks/1", "", ""},
		{"POST", "/v1/printers/{printer}/checks/{id}/answer", "/v1/printers/q/checks/1/answer", `{"step":1,"text":""}`, ""},
		{"POST", "/v1/printers/{printer}/checks/{id}/cancel", "/v1/printers/q/checks/1/cancel", "", ""},
		{"POST", "/v1/printers/{printer}/pause", "/v1/printers/q/pause", "", ""},
		{"POST", "/v1/printers/{printer}/resume", "/v1/printers/q/resume", "", ""},
		{"POST", "/v1/printers/{printer}/redirect", "/v1/printers/q/redirect", `{"back":true}`, ""},
		{"POST", "/v1/printers/{printer}/promote", "/v1/printers/q/promote", "", ""},
		{"POST", "/v1/printers/{printer}/adopt", "/v1/printers/q/adopt", "", ""},
		{"POST", "/v1/printers/{printer}/accept", "/v1/printers/q/accept", "", ""},
		{"POST", "/v1/printers/{printer}/reject", "/v1/printers/q/reject", "", ""},
		{"POST", "/v1/printers/{printer}/default", "/v1/printers/q/default", "", ""},
		{"POST", "/v1/printers/{printer}/describe", "/v1/printers/p/describe", `{"info":"Colour"}`, ""},
		{"POST", "/v1/printers/{printer}/networks", "/v1/printers/p/networks", `{"network":"10.1.2.3"}`, ""},
		{"GET", "/v1/whoami", "/v1/whoami", "", ""},
		{"POST", "/v1/session", "/v1/session", "", "Authorization: Bearer " + ann(n)},
		{"DELETE", "/v1/session", "/v1/session", "", ""},
		{"GET", "/v1/watch", "/v1/watch", "", ""},
		{"GET", "/", "/", "", ""},
		{"GET", "/", "/", "", "Accept: text/html"},
		{"POST", "/v1/printers/{printer}/jobs:json", "/v1/printers/p/jobs:json", `{"text":"x"}`, ""},
		{"GET", "/console/{file}", "/console/main.js", "", ""},
		{"GET", "/console/{folder}/{file}", "/console/styles/style.css", "", ""},
		{"POST", "/v1/tokens", "/v1/tokens", `{"name":"eve","roles":["submit"],"expires":"2222-02-02T02:02:02Z"}`, ""},
		{"GET", "/v1/tokens", "/v1/tokens", "", ""},
		{"POST", "/v1/tokens/{token}/roles", "/v1/tokens/1/roles", `{"role":"operate:p"}`, ""},
		{"POST", "/v1/tokens/{token}/codes", "/v1/tokens/1/codes", `{"lasts":"7d"}`, ""},
		{"POST", "/v1/sign-in/code/check", "/v1/sign-in/code/check", codeBody("WRONG", 1), ""},
		{"POST", "/v1/sign-in/code", "/v1/sign-in/code", codeBody("WRONG", 1), ""},
		{"DELETE", "/v1/tokens/{token}", "/v1/tokens/1", "", ""},
		{"POST", "/v1/groups/roles", "/v1/groups/roles", `{"group":"nurses","role":"submit:p*"}`, ""},
		{"GET", "/v1/groups", "/v1/groups", "", ""},
		{"GET", "/v1/directory/groups", "/v1/directory/groups?search=nurse&limit=1", "", ""},
		{"GET", "/v1/sign-in", "/v1/sign-in", "", ""},
		{"POST", "/v1/sign-in", "/v1/sign-in", `{"name":"zoe","password":"x"}`, ""},
		{"POST", "/v1/sign-in/check", "/v1/sign-in/check", `{"groups":["nurses"]}`, ""},
		{"GET", "/v1/people", "/v1/people?find=zo&limit=1", "", ""},
		{"POST", "/v1/people/{person}/block", "/v1/people/zoe/block", "", ""},
		{"POST", "/v1/people/{person}/unblock", "/v1/people/zoe/unblock", "", ""},
		{"POST", "/v1/people/{person}/sign-out", "/v1/people/zoe/sign-out", "", ""},
		{"POST", "/v1/targets", "/v1/targets", `{"name":"hook","url":"https://hook.invalid/","printers":["p"]}`, ""},
		{"POST", "/v1/targets", "/v1/targets", `{"name":"desk","url":"smtp://mail.invalid","from":"a@b","to":["c@d"],"delay":"1m","job_names":true}`, ""},
		{"GET", "/v1/targets", "/v1/targets", "", ""},
		{"POST", "/v1/targets/{target}/test", "/v1/targets/hook/test", "", ""},
		{"DELETE", "/v1/targets/{target}", "/v1/targets/hook", "", ""},
		{"POST", "/v1/sites", "/v1/sites", `{"name":"shop","addresses":["print.invalid:443"],"expires_in":"7d"}`, ""},
		{"POST", "/v1/sites/{site}/renew", "/v1/sites/shop/renew", "", ""},
		{"GET", "/v1/sites", "/v1/sites", "", ""},
		{"GET", "/v1/sites/{site}", "/v1/sites/shop", "", ""},
		{"DELETE", "/v1/sites/{site}", "/v1/sites/shop", "", ""},
		{"POST", "/v1/printers/{printer}/test", "/v1/printers/r/test", "", ""},
		{"GET", "/v1/printers/{printer}/sign", "/v1/printers/r/sign?server=https://print.example.org", "", ""},
		{"DELETE", "/v1/printers/{printer}", "/v1/printers/q", "", ""},
		{"GET", "/v1/log", "/v1/log?from=2&job=2&printer=p", "", "Accept: text/event-stream"},
		{"GET", "/v1/usage", "/v1/usage?by=user", "", ""},
		{"GET", "/v1/usage", "/v1/usage?format=csv", "", ""},
		{"POST", "/v1/members", "/v1/members", `{"replaces":2}`, ""},
		{"POST", "/v1/members/join", "/v1/members/join", "{}", ""}, // TestJoin does more
		{"GET", "/v1/cluster", "/v1/cluster", "", ""},
		{"DELETE", "/v1/members/{member}", "/v1/members/2", "", ""},
		{"POST", "/v1/authority", "/v1/authority", `{"why":"a machine was stolen"}`, ""},
		{"POST", "/v1/backup", "/v1/backup", "", ""},
		{"POST", "/v1/backup/saved", "/v1/backup/saved", `{"begun":"2026-01-01T00:00:00Z","sha256":"` + strings.Repeat("ab", 32) + `"}`, ""},
		{"GET", "/v1/backup/failure", "/v1/backup/failure", "", ""},
		{"POST", "/v1/leader/transfer", "/v1/leader/transfer", `{"to":1}`, ""},
		{"POST", "/v1/leader/pin", "/v1/leader/pin", `{"lasts":"10m"}`, ""},
		{"POST", "/v1/leader/pin", "/v1/leader/pin", `{"lasts":"0s"}`, ""},
		{"POST", "/v1/log/settings", "/v1/log/settings", `{"keep":"365d","lines":200000000,"job_names":false}`, ""},
		{"POST", "/v1/version/hold", "/v1/version/hold", `{"why":"a test"}`, ""},
		{"POST", "/v1/access/confirm", "/v1/access/confirm", `{"why":"a test"}`, ""},
		{"POST", "/v1/clock/confirm", "/v1/clock/confirm", `{"why":"a test"}`, ""},
		{"POST", "/v1/version/release", "/v1/version/release", "", ""},
		{"GET", beginPath, beginPath, "", ""},
		{"GET", callbackPath, callbackPath, "", ""},
		{"GET", "/livez", "/livez", "", ""},
		{"GET", "/readyz", "/readyz", "", ""},
		{"GET", "/metrics", "/metrics", "", ""},
		{"GET", "/openapi.json", "/openapi.json", "", ""},
		{"GET", "/icons/{icon}", "/icons/printer-48.png", "", ""},
		{"GET", "/printers/{printer}.ppd", "/printers/p.ppd", "", ""},
		{"GET", "/ipp/print/{printer}.ppd", "/ipp/print/p.ppd", "", ""},
		{"GET", "/ca.pem", "/ca.pem", "", ""},
		{"GET", "/icons/{icon}", "/icons/printer-4096.png", "", ""},
	} {
		name, value, ok := strings.Cut(row.header, ": ")
		if !ok {
			name, value = "X", "y"
		}
		w := ask(s, row.method, row.target, row.body, name+": "+value)
		checkResponse(t, doc, row.method, row.path, w)
		checkHeaders(t, w)
		tested[row.method+" "+row.path] = true
	}
	for path, item := range doc["paths"].(object) {
		for method := range item.(object) {
			if !tested[strings.ToUpper(method)+" "+path] {
				t.Errorf("%s %s was not requested", method, path)
			}
		}
	}
}

func TestLogLinesAreAsDocumented(t *testing.T) {
	doc, n := openapiDocument(t), restoredLog(t)
	s := newServer(t, n)
	n.Fail("WaitLines", node.ErrStopping)
	for query, lastLine := range map[string]string{
		"from=1":               `{"seq":`,
		"from=1&limit=1":       `{"bookmark":`,
		"order=newest&limit=1": `{"before":`,
		"from=1&follow=true":   `{"problem":`,
	} {
		w := ask(s, "GET", "/v1/log?"+query, "")
		lines := strings.Split(strings.TrimSpace(w.Body.String()), "\n")
		if !strings.HasPrefix(lines[len(lines)-1], lastLine) {
			t.Errorf("%s does not end with %s: %s", query, lastLine, w.Body)
		}
		checkResponse(t, doc, "GET", "/v1/log", w)
	}

	files, _ := filepath.Glob("../queue/testdata/golden-*.ndjson") // the pattern is valid
	if len(files) == 0 {
		t.Fatal("package queue has no recorded logs")
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		w := httptest.NewRecorder()
		w.Header().Set("Content-Type", api.TypeNDJSON)
		w.Body.Write(text)
		checkResponse(t, doc, "GET", "/v1/log", w)
	}
}

// apiStructs returns the exported structs in the source of package api.
func apiStructs(t *testing.T) map[string]*ast.StructType {
	structs := map[string]*ast.StructType{}
	names, _ := filepath.Glob("api/*.go") // the pattern is valid
	for _, name := range slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(file) {
			if spec, ok := n.(*ast.TypeSpec); ok && spec.Name.IsExported() {
				if s, ok := spec.Type.(*ast.StructType); ok {
					structs[spec.Name.Name] = s
				}
			}
		}
	}
	return structs
}

// jsonFields returns the JSON names of a struct's fields, including those of embedded structs.
func jsonFields(structs map[string]*ast.StructType, name string) map[string]bool {
	fields := map[string]bool{}
	for _, field := range structs[name].Fields.List {
		if field.Tag != nil {
			tag, _, _ := strings.Cut(reflect.StructTag(strings.Trim(field.Tag.Value, "`")).Get("json"), ",")
			fields[tag] = true
		} else if field.Names == nil {
			maps.Copy(fields, jsonFields(structs, types.ExprString(field.Type)))
		}
	}
	return fields
}

// Each struct of package api has a schema of the same name, unless it is listed here.
func TestFieldsAreDocumented(t *testing.T) {
	exceptions := map[string]string{
		"PrinterSettings": "Settings",
		"Mail":            "", // only embedded
		"Route":           "", // only embedded
		"Selector":        "", // only embedded
	}
	doc, structs := openapiDocument(t), apiStructs(t)
	for name := range exceptions {
		if structs[name] == nil {
			t.Errorf("package api has no struct %s", name)
		}
	}
	for name := range structs {
		schema, listed := exceptions[name]
		if !listed {
			schema = name
		} else if schema == "" {
			continue
		}
		props, _ := resolveRef(doc, doc["components"].(object)["schemas"].(object)[schema])["properties"].(object)
		got := jsonFields(structs, name)
		for field := range got {
			if props[field] == nil {
				t.Errorf("%s.%s is not documented", name, field)
			}
		}
		for field := range props {
			if !got[field] {
				t.Errorf("%s.%s is documented, but does not exist", name, field)
			}
		}
	}
}
