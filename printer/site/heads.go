package site

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"

	"printq/printer"
	"printq/printer/agent"
	"printq/printer/device"
	"printq/printer/reach"
	"printq/queue"
)

// maxHeads is how many printers with a store a site may have had.
const maxHeads = 1000

// heads are the print heads of a site. Each is made when a member first names its printer.
type heads struct {
	dir, version string
	site         string // as another site, the computer has other devices, whose marks begin anew
	opener       printer.Opener
	fail         context.CancelCauseFunc // stops the agent
	requests     sync.WaitGroup
	watching     sync.WaitGroup

	mu        sync.Mutex               // guards what follows, and the beginning of requests
	servers   map[string]*agent.Server // by agent.StoreName; nil: the agent does not run
	finishing bool                     // no further head is made
	failed    error                    // of the first store that has failed
}

func newHeads(dir, site string, policy *reach.Policy, version string) *heads {
	return &heads{dir: dir, site: site, version: version, opener: printer.Opener{Policy: policy}}
}

// begin erases what a killed agent has left, also for printers that no member names any more.
func (h *heads) begin(fail context.CancelCauseFunc) {
	stores, _ := os.ReadDir(h.dir) // there may be none
	for _, store := range stores {
		agent.EraseUnits(filepath.Join(h.dir, store.Name()))
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.servers = map[string]*agent.Server{}
	h.fail = fail
	h.finishing = false
}

// finish lets the units under way end. No other begins.
func (h *heads) finish() {
	ctx, cancel := context.WithTimeout(context.Background(), agent.FinishTime)
	defer cancel()
	var finishing sync.WaitGroup
	defer finishing.Wait()
	h.mu.Lock()
	defer h.mu.Unlock()
	h.finishing = true
	for _, s := range h.servers {
		finishing.Go(func() { s.Drain(ctx) })
	}
}

// close closes the stores. The tunnels have ended.
func (h *heads) close() error {
	h.mu.Lock()
	servers, err := h.servers, h.failed
	h.servers = nil
	h.mu.Unlock()
	h.requests.Wait()
	for _, s := range servers {
		err = errors.Join(err, s.Close())
	}
	h.watching.Wait()
	return err
}

// dismiss lets go of all printers, so that the site's next agent can have them.
func (h *heads) dismiss(ctx context.Context) {
	h.each(func(s *agent.Server) { s.Dismiss(ctx) })
}

// each calls do for all heads at once, and waits for the calls without holding mu.
func (h *heads) each(do func(*agent.Server)) {
	var calls sync.WaitGroup
	defer calls.Wait()
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, s := range h.servers {
		calls.Go(func() { do(s) })
	}
}

// ServeHTTP passes a request to the head of the printer that it names.
func (h *heads) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	uri := r.Header.Get(agent.DeviceHeader)
	if strings.HasPrefix(uri, "lpd:") && r.URL.Path == "/v1/poll" {
		if d, err := h.opener.Open(uri); err != nil {
			agent.Fail(w, err)
		} else {
			agent.ServePoll(w, r, d.(device.Poller))
		}
		return
	}
	s, err := h.enter(uri)
	if err != nil {
		agent.Fail(w, err)
		return
	}
	defer h.requests.Done()
	s.ServeHTTP(w, r)
}

// enter returns the head of a printer, and counts a request for it.
func (h *heads) enter(uri string) (*agent.Server, error) {
	name, err := agent.StoreName(uri)
	if err != nil {
		return nil, fmt.Errorf("this agent does not know the request, or its device: %w", err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.servers == nil || h.finishing && h.servers[name] == nil {
		// With this reason, the driver waits for the site, and raises no alarm for the printer.
		return nil, &device.Trouble{Reason: queue.WaitsForSite, Detail: "the site's agent is stopping"}
	}
	s := h.servers[name]
	if s == nil {
		if s, err = h.add(name, uri); err != nil {
			return nil, err
		}
	}
	h.requests.Add(1)
	return s, nil
}

// add makes a head. The caller holds mu.
func (h *heads) add(name, uri string) (*agent.Server, error) {
	stream, err := h.open(uri)
	if err != nil {
		return nil, err
	}
	site := url.PathEscape(h.site)
	if runtime.GOOS == "windows" { // where a name such as prn.north is a device
		site = strings.ReplaceAll(site, ".", "%2E")
	}
	dir := filepath.Join(h.dir, site+"-"+name)
	if _, err := os.Stat(dir); err != nil {
		if stores, _ := os.ReadDir(h.dir); len(stores) >= maxHeads {
			return nil, fmt.Errorf("the agent has stores for %d printers, which is the limit: divide the site", maxHeads)
		}
	}
	s, err := agent.NewServer(name, agent.Options{Dir: dir, Printer: stream, URI: uri, Open: h.open, Version: h.version})
	if err != nil {
		return nil, err
	}
	h.servers[name] = s
	h.watching.Go(func() { h.watch(s) })
	return s, nil
}

// watch stops the agent when a store fails. Only a new process can find out what the disk has.
func (h *heads) watch(s *agent.Server) {
	<-s.Failed()
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.servers != nil && h.failed == nil {
		h.failed = s.Err()
		h.fail(h.failed)
	}
}

// open returns a printer that needs a head, if the agent's own rules allow it.
func (h *heads) open(uri string) (device.Stream, error) {
	if !strings.HasPrefix(uri, "socket:") && !strings.HasPrefix(uri, "file:") {
		return nil, fmt.Errorf("%w %q: an agent has heads only for sockets and files", printer.ErrURI, uri)
	}
	d, err := h.opener.Open(uri)
	if mismatch := checkSystem(uri); err != nil && mismatch != nil {
		return nil, mismatch
	} else if errors.Is(err, printer.ErrURI) {
		return nil, fmt.Errorf("%w; the site's printq, version %s, may be too old for it", err, h.version)
	} else if err != nil {
		return nil, err
	}
	stream, ok := d.(device.Stream)
	if !ok {
		return nil, fmt.Errorf("%w %q: it is at another site", printer.ErrURI, uri)
	}
	return stream, nil
}
