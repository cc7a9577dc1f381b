package access_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"log/slog"
	nethttp "net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"printq/http"
	"printq/http/access"
	"printq/http/ipp"
	"printq/http/nodetest"
	"printq/node"
	"printq/printer/document"
	"printq/printer/preview"
	"printq/queue"
	"printq/queue/queuepb"
)

// What only some callers may see of ann's jobs.
const (
	secretName     = "biopsy-of-mrs-miller"
	secretDocument = "the-result-is-positive"
)

const clusterSecret = "0123456789abcdefghijklmnop"

// A world is a member with its front doors. Ann has the jobs 1, which waits, and 2, which has ended, at printer p, and
// a subscription.
// Printer q is another one.
type world struct {
	*nodetest.Node
	gate      *access.Gate
	handler   nethttp.Handler
	tokens    map[string]access.Token
	logged    bytes.Buffer
	directory *fakeDirectory
}

func newWorld(t testing.TB) *world {
	t.Helper()
	n := nodetest.New("p", "q")
	w := &world{Node: n, tokens: map[string]access.Token{"administrator": access.AdministratorToken(clusterSecret)}}
	for name, role := range map[string]string{
		"ann": "submit", "bob": "submit", "operator": "operate", "operator-q": "operate:q", "admin": "admin", "auditor": "audit",
	} {
		w.addToken(name, role)
	}
	n.Commit(&queuepb.Command{Body: &queuepb.Command_AllowNetwork{AllowNetwork: &queuepb.AllowNetwork{Printer: "p", Network: "10.1.0.0/16"}}})
	w.directory = &fakeDirectory{accounts: map[string]*fakeAccount{}}
	for login, group := range map[string]string{"ann": "nurses", "olaf": "helpdesk", "ida": "it", "cook": "kitchen"} {
		w.directory.add(login, group)
	}
	w.grant("nurses", "submit")
	w.grant("helpdesk", "operate:p*")
	w.grant("it", "admin")
	logger := slog.New(slog.NewTextHandler(&w.logged, nil))
	var err error
	if w.gate, err = access.New(access.Options{Node: n, Trial: true, Directory: w.directory, Secret: clusterSecret, Logger: logger}); err != nil {
		t.Fatal(err)
	}
	printing, err := ipp.New(ipp.Options{Node: n, Access: w.gate, Logger: logger})
	if err != nil {
		t.Fatal(err)
	}
	s, err := http.New(http.Options{Node: n, Member: 1, Access: w.gate, IPP: printing, PPD: ipp.PPD, Pictures: copies{}, Logger: logger})
	if err != nil {
		t.Fatal(err)
	}
	w.handler = s.Handler()
	for range 2 {
		a := w.ask(callers["ann"], "POST", "/v1/printers/p/jobs?name="+secretName+"&user="+secretName, secretDocument, document.PDF)
		if a.Code != 201 {
			t.Fatal(a.Body)
		}
	}
	n.Commit(&queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 2}}})
	n.Commit(&queuepb.Command{By: "ann", Body: &queuepb.Command_Subscribe{Subscribe: &queuepb.Subscribe{Printer: "p", User: secretName, Events: []string{"job-completed"}}}})
	return w
}

// copies are pictures that show the whole document.
type copies struct{}

func (copies) Page(_ context.Context, d document.Stored, _ string, _, _ int) ([]byte, error) {
	return io.ReadAll(io.NewSectionReader(d.File, 0, d.Size))
}

func (c copies) Sketch(ctx context.Context, d document.Stored, _ preview.SketchRequest) ([]byte, error) {
	return c.Page(ctx, d, "", 1, 0)
}

func (w *world) addToken(name string, roles ...string) {
	token := access.NewToken()
	hash := token.Hash()
	w.tokens[name] = token
	w.Commit(&queuepb.Command{Body: &queuepb.Command_AddToken{AddToken: &queuepb.AddToken{Sha256: hash[:], Name: name, Roles: roles}}})
}

// A caller is a client: where it is, and whose token, which session or which password it shows.
type caller struct {
	addr, token     string
	session         string
	login, password string
	cookie          string
	// It does not use TLS; a proxy passes its request on.
	plain, forwarded bool
}

var callers = map[string]caller{
	"stranger":      {addr: "192.0.2.1:7"},
	"network":       {addr: "10.1.2.3:7"}, // it may print at p
	"local":         {addr: "127.0.0.1:7"},
	"bob":           {addr: "192.0.2.1:7", token: "bob"},
	"ann":           {addr: "192.0.2.1:7", token: "ann"},
	"operator":      {addr: "192.0.2.1:7", token: "operator"},
	"operator-q":    {addr: "192.0.2.1:7", token: "operator-q"},
	"admin":         {addr: "192.0.2.1:7", token: "admin"},
	"auditor":       {addr: "192.0.2.1:7", token: "auditor"},
	"administrator": {addr: "127.0.0.1:7", token: "administrator"},
}

// ask sends a request to the member's HTTP port, over TLS unless the caller is plain.
func (w *world) ask(c caller, method, target, body, contentType string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, target, strings.NewReader(body))
	if target == "/v1/watch" { // it would not end
		r = r.WithContext(ended())
	}
	r.Host, r.RemoteAddr, r.TLS = "localhost:8631", c.addr, &tls.ConnectionState{}
	if c.plain {
		r.TLS = nil
	}
	if c.forwarded {
		r.Header.Set("X-Forwarded-For", "192.0.2.1")
	}
	if c.cookie != "" {
		r.AddCookie(&nethttp.Cookie{Name: access.SessionCookie, Value: c.cookie})
	}
	if c.token != "" {
		r.Header.Set("Authorization", "Bearer "+w.tokens[c.token].String())
	}
	if c.session != "" {
		r.Header.Set("Authorization", "Bearer "+c.session)
	}
	if c.login != "" {
		r.SetBasicAuth(c.login, c.password)
	}
	if contentType != "" {
		r.Header.Set("Content-Type", contentType)
	}
	a := httptest.NewRecorder()
	w.handler.ServeHTTP(a, r)
	return a
}

// job returns a job as it is.
func (w *world) job(t testing.TB, id uint64) *queue.Job {
	t.Helper()
	var j *node.JobStatus
	j, err := w.Job(id)
	if err != nil {
		t.Fatal(err)
	}
	return j.Job
}

// lastLine returns the newest line of the log.
func (w *world) lastLine(t testing.TB) string {
	t.Helper()
	lines, err := w.Lines(w.Stats().Lines, 1)
	if err != nil || len(lines) == 0 {
		t.Fatal(lines, err)
	}
	return string(bytes.TrimSpace(lines[0].JSON))
}

func ended() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}
