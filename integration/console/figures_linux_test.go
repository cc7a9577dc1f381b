package console

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"
	"golang.org/x/sync/errgroup"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// TestConsoleFigures measures what the console costs while 200 printers print and 10,000 jobs wait. It needs a quiet machine
// and fails for no figure.
func TestConsoleFigures(t *testing.T) {
	if !testsize.Long() {
		t.Skip("it only measures: PRINTQ_LONG=1 go test ./integration/console -run ConsoleFigures -v")
	}
	ctx := harness.Within(t, 5*time.Minute)
	b := openBrowser(ctx, t)
	h := openHospital(ctx, t)
	h.crowd(ctx, 200, 50)
	b.run(chromedp.Navigate("http://" + h.Members[0].Addr))
	b.signIn(h.password)
	b.reads("Printing now")
	t.Log("first view:", b.firstView())
	t.Log("clicks:", b.clicks())

	const quiet = 20 * time.Second
	open := map[string]float64{}
	for _, page := range []string{"#/", "#/jobs", "#/servers"} {
		b.open(page)
		open[page] = h.cost(ctx, quiet)[0]
	}
	b.run(chromedp.Navigate("about:blank"))
	closed := h.cost(ctx, quiet)
	for page, cost := range open {
		t.Logf("one open page, in %% of a core: the browser needs %.1f for %s", cost-closed[0], page)
	}
	streams, end := context.WithCancel(ctx)
	defer end()
	const pages = 50
	for i := range pages {
		go h.watch(streams, i%len(h.Members))
	}
	many := h.cost(ctx, quiet)
	t.Logf("%d open pages, in %% of a core: %.1f for all members, which need %.1f without", pages, many[1]-closed[1], closed[1])
}

// crowd adds printers that all print, and jobs that wait at each.
func (h *hospital) crowd(ctx context.Context, printers, jobs int) {
	h.T.Helper()
	group, sending := errgroup.WithContext(ctx)
	group.SetLimit(16)
	for i := range printers {
		name := fmt.Sprintf("printer-%03d", i+1)
		h.add(ctx, name, fmt.Sprintf("Printer %d", i+1), fmt.Sprintf("Floor %d", i/20+1), "tray:"+filepath.Join(h.Dir, name)+"?delay=2s")
		group.Go(func() error {
			for n := range jobs + 1 {
				pages := 1
				if n == 0 {
					pages = 3000 // it prints until the end
				}
				r := &harness.Request{Method: http.MethodPost, Path: harness.JobsPath(name), Query: url.Values{"name": {fmt.Sprintf("Letter %d", n)}}, Key: rand.Text(), Body: harness.InMemory(letter(pages))}
				if _, _, err := h.Do(sending, r); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		h.T.Fatal(err)
	}
}

// cost returns what the browser and all members need, in percent of a core.
func (h *hospital) cost(ctx context.Context, during time.Duration) (percent [2]float64) {
	h.T.Helper()
	spent := func() (cpu [2]time.Duration) {
		cpu[0] = cpuOfBrowser()
		for _, b := range h.Usages() {
			cpu[1] += b.CPU
		}
		return cpu
	}
	before := spent()
	harness.Sleep(ctx, during)
	for i, after := range spent() {
		percent[i] = 100 * (after - before[i]).Seconds() / during.Seconds()
	}
	return percent
}

// watch does what an open page does: it reads the watch stream of a member.
func (h *hospital) watch(ctx context.Context, member int) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+h.Members[member].Addr+"/v1/watch", nil)
	if err != nil {
		panic(err)
	}
	r.Header.Set("Authorization", "Bearer "+h.password)
	if answer, err := http.DefaultClient.Do(r); err == nil {
		defer answer.Body.Close()
		_, _ = io.Copy(io.Discard, answer.Body)
	}
}

// cpuOfBrowser returns the processor time of all processes of this test's browser.
func cpuOfBrowser() (sum time.Duration) {
	stats, _ := filepath.Glob("/proc/[0-9]*/stat")
	parents, times := map[int]int{}, map[int]time.Duration{}
	for _, path := range stats {
		stat, err := os.ReadFile(path)
		if err != nil || !bytes.Contains(stat, []byte("(chrom")) {
			continue // it has ended, or is something else
		}
		pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(path)))
		fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
		parents[pid], _ = strconv.Atoi(fields[1])
		times[pid] = harness.CPUOf(fields)
	}
	for pid, cpu := range times {
		for parents[pid] != 0 {
			pid = parents[pid]
		}
		if pid == os.Getpid() {
			sum += cpu
		}
	}
	return sum
}

// measure runs a script that returns a promise of a text.
func (b *browser) measure(script string) string {
	b.t.Helper()
	text, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](script, chromedp.EvalAwaitPromise))
	if err != nil {
		b.t.Fatal(err)
	}
	return text
}

// firstView loads the page without a cache, and says when the printers were there and what came over the wire.
func (b *browser) firstView() string {
	b.t.Helper()
	b.run(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, network.ClearBrowserCache, cdp.Empty{})
		return err
	}), chromedp.Reload())
	return b.measure(`(async () => {
		while (!document.querySelector(".ready")) await new Promise(requestAnimationFrame);
		const took = performance.now(), loaded = performance.getEntriesByType("resource").concat(performance.getEntriesByType("navigation"));
		return Math.round(took) + " ms, " + Math.round(loaded.reduce((sum, e) => sum + e.transferSize, 0) / 1000) + " KB";
	})()`)
}

// clicks goes from page to page, and says how long it takes until the next one shows what is there now. It looks at each page
// for half a second, as the quickest person would: meanwhile the first one loads the others.
func (b *browser) clicks() string {
	b.t.Helper()
	return b.measure(`(async () => {
		const took = { "#/jobs": [], "#/servers": [], "#/": [] };
		for (let i = 0; i < 20; i++) {
			const [page, shows] = [["#/jobs", "tbody tr"], ["#/servers", ".member"], ["#/", ".ready"]][i % 3];
			await new Promise((done) => setTimeout(done, 500));
			const began = performance.now();
			document.querySelector("nav a[href='" + page + "']").click();
			while (!document.querySelector(shows)) await new Promise(requestAnimationFrame);
			took[page].push(Math.round(performance.now() - began));
		}
		return Object.entries(took).map(([page, times]) => page + " after " + times.join(", ") + " ms").join("; ");
	})()`)
}
