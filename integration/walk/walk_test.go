package walk

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/testsize"
)

var (
	seedFlag = flag.Uint64("seed", 0, "the seed of the walk; 0 means a random one")
	duration = flag.Duration("for", 0, "begin further rounds for this long; PRINTQ_LONG=1 means 20m")
	program  = flag.String("program", "", "the absolute path of a printq binary that the members run, instead of the one under test")
	chosen   = flag.String("steps", "", "the names of the only steps to take, separated by commas")
)

// roundSteps is the number of steps after which everything is checked.
const roundSteps = 160

// A walk is a cluster, its printers, and what has happened to them.
type walk struct {
	*harness.Cluster
	ctx     context.Context
	random  *rand.Rand
	devices []*device
	heads   []*press.Head // not started yet
	// The member that is killed, or stopped by a signal. At most one of them is set.
	killed, stopped *harness.Member

	documents map[string]*document // by name
	history   *history
	notes     []string // what was done in this round
	requests  int
	taken     map[string]int // the steps by name
}

// TestWalk takes random steps in rounds. After each, every job must have ended or have an alarm, a person must be able to
// end the rest, and the paper must be as the log declares and as printq promises.
func TestWalk(t *testing.T) {
	t.Parallel()
	seed, lasts := cmp.Or(*seedFlag, rand.Uint64()), *duration
	if lasts == 0 && testsize.Long() {
		lasts = 20 * time.Minute
	}
	t.Logf("seed %d", seed)
	w := start(t, seed, 3+int(lasts/time.Minute)*2)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the steps of the last round with -seed %d:\n%s", seed, strings.Join(w.notes, "\n"))
		}
	})
	began := time.Now()
	for round := uint64(0); !t.Failed() && (round == 0 || time.Since(began) < lasts); round++ {
		w.ctx, w.notes = harness.Within(t, time.Minute), nil
		for n := range uint64(roundSteps) {
			w.random = rand.New(rand.NewPCG(seed, 1+round*roundSteps+n)) // so that timing changes no later step's draws
			w.step()
		}
		w.reckon()
	}
	w.CompareLogs(w.ctx)
	t.Logf("%v; steps: %v", harness.Since(began), w.taken)
	t.Log(w.summary())
}

// start starts a cluster that knows the secrets of so many print heads, and sets up its printers.
func start(t *testing.T, seed uint64, heads int) *walk {
	w := &walk{
		ctx: harness.Within(t, time.Minute), random: rand.New(rand.NewPCG(seed, 0)),
		documents: map[string]*document{}, history: newHistory(), taken: map[string]int{},
	}
	file := filepath.Join(t.TempDir(), "secrets")
	var secrets []byte
	for range heads {
		h := press.NewHead(t, t.TempDir())
		secret, err := os.ReadFile(h.File)
		if err != nil {
			t.Fatal(err)
		}
		w.heads, secrets = append(w.heads, h), append(secrets, secret...)
	}
	w.Cluster = harness.NewCluster(t, "--device-secrets", file)
	w.must(os.WriteFile(file, secrets, 0o600))
	if *program != "" {
		for _, m := range w.Members {
			m.Program, m.Args = *program, []string{"--poll", "0"}
		}
	}
	w.Start(w.Members...)
	w.Ready(w.ctx, w.Members...)
	for _, q := range queues {
		w.create(q)
	}
	return w
}

func (w *walk) must(err error) {
	w.T.Helper()
	if err != nil {
		w.T.Fatal(err)
	}
}

func (w *walk) note(format string, args ...any) {
	w.notes = append(w.notes, time.Now().UTC().Format("15:04:05.000 ")+fmt.Sprintf(format, args...))
}

// one returns a random one of the items, or the zero value if there are none.
func one[T any](w *walk, items ...T) (item T) {
	if n := w.random.Uint64(); len(items) > 0 {
		item = items[n%uint64(len(items))]
	}
	return item
}

// only returns the items for which keep reports true.
func only[T any](items []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(items), func(x T) bool { return !keep(x) })
}

// do repeats a request until a member has carried it out or refused it. It returns the answer, or nil after a refusal: the
// walk asks for many things that the state does not allow.
func (w *walk) do(r *harness.Request, what string) []byte {
	w.T.Helper()
	w.requests++
	if r.Method == http.MethodPost {
		r.Key = fmt.Sprint("request-", w.requests)
	}
	_, answer, err := w.Do(w.ctx, r)
	p, refused := errors.AsType[*api.Problem](err)
	if err != nil && (!refused || p.Status >= 500) {
		w.T.Fatal(err)
	}
	outcome := "ok"
	if refused {
		outcome = fmt.Sprint(p.Status, " ", p.Detail)
	} else if answer == nil {
		answer = []byte{}
	}
	w.note("%s %s %s: %s", r.Method, r.Path, what, outcome)
	return answer
}

// ask sends a request with a JSON body, and reports whether it was carried out.
func (w *walk) ask(method, path string, body any) bool {
	w.T.Helper()
	b, err := json.Marshal(body)
	w.must(err)
	return w.do(&harness.Request{Method: method, Path: path, ContentType: "application/json", Body: harness.InMemory(b)}, string(b)) != nil
}

func (w *walk) get(path string, query url.Values) []byte {
	w.T.Helper()
	_, answer, err := w.Do(w.ctx, &harness.Request{Method: http.MethodGet, Path: path, Query: query})
	w.must(err)
	return answer
}

// jobs returns the jobs that have not ended.
func (w *walk) jobs() []api.Job {
	var list api.Jobs
	w.must(json.Unmarshal(w.get("/v1/jobs", url.Values{"state": {"pending,held,processing,stopped"}, "limit": {"1000"}}), &list))
	return list.Jobs
}

func (w *walk) printers() []api.Printer {
	var list api.Printers
	w.must(json.Unmarshal(w.get("/v1/printers", nil), &list))
	return list.Printers
}

// readLog brings the history up to date.
func (w *walk) readLog() {
	for {
		before := w.history.seq
		for text := range strings.Lines(string(w.get("/v1/log", url.Values{"from": {fmt.Sprint(before + 1)}}))) {
			w.must(w.history.read(strings.TrimSpace(text)))
		}
		if w.history.seq == before {
			return
		}
	}
}

// summary says how much the walk has met.
func (w *walk) summary() string {
	var attempts, doubts, repairs int
	for j := range maps.Values(w.history.jobs) {
		attempts += len(j.attempts)
		doubts += len(only(j.attempts, func(a *attempt) bool { return a.doubt != 0 }))
	}
	sheets := map[string]int{}
	for _, d := range w.devices {
		sheets[d.kind] += len(d.Pages())
		repairs += len(d.repairs)
	}
	return fmt.Sprintf("%d jobs in %d attempts, %d in doubt; %d devices, %d repairs after an attempt was called off; sheets: %v",
		len(w.history.jobs), attempts, doubts, len(w.devices), repairs, sheets)
}
