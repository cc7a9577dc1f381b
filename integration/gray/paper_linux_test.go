package gray

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/paper"
)

// A printer takes ZPL. The first of a cluster has port 9100, the next 9101.
type printer struct {
	*press.Press
	addr string
}

// printerAt adds a printer that is switched off.
func (c *cluster) printerAt(name string, options ...string) printer {
	c.T.Helper()
	port := 9100 + c.printers
	c.printers++
	p := &press.Press{Name: fmt.Sprint("zebra-", port), URI: fmt.Sprintf("socket://%s:%d?status=zpl", name, port)}
	p.URI = strings.Join(append([]string{p.URI}, options...), "&")
	p.Make(c.ctx, c.Cluster)
	return printer{p, fmt.Sprintf("%s:%d", c.ip(gateway), port)}
}

func (c *cluster) switchOn(p printer) printer {
	c.T.Helper()
	ln, err := net.Listen("tcp", p.addr)
	must(c.T, err)
	on := press.At(c.T, p.Name, watchedListener{ln, c}, emulator.Options{HostStatus: true})
	p.Pages, p.Rests, p.Printer = on.Pages, on.Rests, on.Printer
	return p
}

func (c *cluster) labelPrinter() *press.Press {
	c.T.Helper()
	return c.switchOn(c.printerAt(c.ip(gateway))).WithLabels()
}

func (c *cluster) pdfPrinter() *press.Press {
	c.T.Helper()
	return c.switchOn(c.printerAt(c.ip(gateway))).WithPDFs(press.NewPDFReader(c.T))
}

// A watchedListener counts the bytes that stray.
type watchedListener struct {
	net.Listener
	c *cluster
}

func (l watchedListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil || strings.HasPrefix(conn.RemoteAddr().String(), l.c.first.ip+":") {
		return conn, err
	}
	return countedConn{conn, &l.c.strayed}, nil
}

type countedConn struct {
	net.Conn
	read *atomic.Int64
}

func (c countedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.read.Add(int64(n))
	return n, err
}

// A label is a job, with the request that repeats it.
type label struct {
	paper.Document
	request *harness.Request
	job     uint64
}

// unwanted submits a label that must not come out.
func (c *cluster) unwanted(p *press.Press, query string) label {
	c.T.Helper()
	d := paper.Document{Name: rand.Text(), Pages: 1}
	r := submission(p, []byte("^XA^FD"+strings.TrimSuffix(string(d.Text()), "\f")+"^XZ"))
	var err error
	r.Query, err = url.ParseQuery(query)
	must(c.T, err)
	return label{d, r, c.send(r)}
}

// wanted submits a label that must come out once.
func (c *cluster) wanted(p *press.Press, query string) label {
	c.T.Helper()
	l := c.unwanted(p, query)
	p.Documents, p.Jobs = append(p.Documents, l.Document), append(p.Jobs, l.job)
	return l
}

func submission(p *press.Press, data []byte) *harness.Request {
	return (&harness.Document{Printer: p.Name, Name: "gray", Key: rand.Text(), Copies: 1, Data: harness.InMemory(data)}).Request()
}

// send returns the id of the job that a request makes or repeats.
func (c *cluster) send(r *harness.Request) uint64 {
	c.T.Helper()
	_, b, err := c.Do(c.ctx, r)
	must(c.T, err)
	var j api.Job
	must(c.T, json.Unmarshal(b, &j))
	return j.ID
}

func (c *cluster) job(id uint64) (j api.Job) {
	c.T.Helper()
	must(c.T, c.Call(c.ctx, http.MethodGet, fmt.Sprint("/v1/jobs/", id), nil, &j))
	return j
}

// prints checks that all jobs complete without a person, and that the paper has each of their pages once and nothing else.
func (c *cluster) prints(presses ...*press.Press) {
	c.T.Helper()
	for _, p := range presses {
		left := p.Jobs
		c.until(p.Name+" has printed", func() bool {
			for len(left) > 0 && c.completed(left[0]) {
				left = left[1:]
			}
			return len(left) == 0
		})
		harness.Until(c.ctx, c.T, p.Name+" is at rest", p.Rests)
		if tally := paper.Count(p.Pages(), p.Documents...); !tally.Perfect() {
			c.T.Fatalf("%s: %v", p.Name, tally)
		}
	}
}

func (c *cluster) completed(id uint64) bool {
	c.T.Helper()
	j := c.job(id)
	if j.State == "held" || api.Ended(j.State) && j.State != "completed" {
		if c.checkUndisturbed(); c.term != 0 && c.status(c.hosts[1]).Term > c.term+1 { // more than the handover
			c.startOver()
		}
		c.T.Fatalf("job %d is %s (%s); in doubt: %+v", id, j.State, j.Reason, j.InDoubt)
	}
	return j.State == "completed"
}

// expires checks that labels end by their time to live.
func (c *cluster) expires(labels ...label) {
	c.T.Helper()
	for _, l := range labels {
		c.until(fmt.Sprintf("job %d has ended", l.job), func() bool { return api.Ended(c.job(l.job).State) })
		if j := c.job(l.job); j.State != "aborted" || !strings.Contains(j.Reason, "expired") {
			c.T.Fatalf("job %d is %s (%s), want it expired", j.ID, j.State, j.Reason)
		}
	}
}
