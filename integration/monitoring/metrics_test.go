package monitoring

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

var rewrite = flag.Bool("rewrite", false, "rewrite docs/reference/metrics.md")

const (
	shipped   = "../../packaging/monitoring"
	reference = "../../docs/reference/metrics.md"
)

func readFile(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// startBusyCluster returns a cluster whose leader has done everything after which a metric first appears.
func startBusyCluster(ctx context.Context, t *testing.T) (c *harness.Cluster, leader *harness.Member) {
	c = harness.NewCluster(t)
	for i, addr := range harness.FreeAddrs(t, len(c.Members)) {
		c.Members[i].Args = []string{"--raw", addr + "=office", "--poll", "1s"}
	}
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	c.Printer(ctx, "office", "")
	leader = c.Leader(ctx)
	c.MustSubmit(ctx, leader.Client, harness.Label("office", 0, 100))
	c.Settle(ctx, c.Acknowledged())
	if err := leader.Call(ctx, http.MethodPost, "/v1/tokens", map[string]any{"name": "yearly", "roles": []string{"audit"}, "expires": time.Now().AddDate(1, 0, 0)}, nil); err != nil {
		t.Fatal(err)
	}
	target := map[string]string{"name": "hook", "url": "http://" + harness.FreeAddrs(t, 1)[0]}
	if err := leader.Call(ctx, http.MethodPost, "/v1/targets", target, nil); err != nil {
		t.Fatal(err)
	}
	if err := leader.Call(ctx, http.MethodPost, "/v1/sites", map[string]string{"name": "shop"}, nil); err != nil {
		t.Fatal(err)
	}

	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+leader.Addr+"/v1/cluster", nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer wrong")
	resp, err := leader.HTTP.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	return c, leader
}

// A family is a metric, as /metrics describes it.
type family struct {
	help, kind string
	labels     []string
	series     []string // the names in queries: a histogram has three
}

var (
	sampleLine = regexp.MustCompile(`^(\w+)(\{.*\})? `)
	labelPair  = regexp.MustCompile(`(\w+)="(?:[^"\\]|\\.)*"`)
)

func scrape(ctx context.Context, t *testing.T, m *harness.Member) map[string]*family {
	_, body, err := m.Do(ctx, &harness.Request{Method: http.MethodGet, Path: "/metrics"})
	if err != nil {
		t.Fatal(err)
	}
	families := map[string]*family{}
	var f *family
	for line := range strings.Lines(string(body)) {
		switch words := strings.SplitN(strings.TrimSpace(line), " ", 4); {
		case strings.HasPrefix(line, "# HELP "):
			f = &family{help: words[3]}
			families[words[2]] = f
		case strings.HasPrefix(line, "# TYPE "):
			f.kind = words[3]
		default:
			sample := sampleLine.FindStringSubmatch(line)
			f.series = append(f.series, sample[1])
			for _, pair := range labelPair.FindAllStringSubmatch(sample[2], -1) {
				if name := pair[1]; name != "le" && !slices.Contains(f.labels, name) {
					f.labels = append(f.labels, name)
				}
			}
		}
	}
	return families
}

const introduction = `# Metrics

<!-- Generated from a running member: PRINTQ_FULL=1 go test ./integration/monitoring -run TestMetrics -rewrite -->

Each member serves these at ` + "`GET /metrics`" + `, in the text format of Prometheus, to tokens with the role ` + "`metrics` or `audit`" + `.
[Monitoring](../operating/monitoring.md) says how to scrape them and which alerts to set.

Counters start at 0 with the process, except ` + "`printq_void_total`" + `. Figures about jobs and printers are those of the
whole cluster, as far as the member knows: take them from the leader, and do not add them up. Only a member that has led has the
` + "`printq_device_*`" + ` counters. Other counters with labels may be missing until their first event. The usual ` + "`go_*` and `process_*`" + ` metrics
are there, too.

| metric | type | labels | meaning |
|---|---|---|---|
`

func referenceOf(families map[string]*family) string {
	var page strings.Builder
	page.WriteString(introduction)
	for _, name := range slices.Sorted(maps.Keys(families)) {
		if f := families[name]; strings.HasPrefix(name, "printq_") {
			fmt.Fprintf(&page, "| `%s` | %s | %s | %s |\n", name, f.kind, strings.Join(f.labels, ", "), f.help)
		}
	}
	return page.String()
}

var metricName = regexp.MustCompile(`\b(printq|go|process)_\w+`)

func TestMetrics(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	_, leader := startBusyCluster(ctx, t)
	addNeedyPrinter(ctx, t, leader)
	families := scrape(ctx, t, leader)

	if page := referenceOf(families); *rewrite {
		writeFile(t, reference, page)
	} else if readFile(t, reference) != page {
		t.Error("docs/reference/metrics.md is stale: run PRINTQ_FULL=1 go test ./integration/monitoring -run TestMetrics -rewrite")
	}

	var series []string
	for _, f := range families {
		series = append(series, f.series...)
	}
	for _, path := range []string{shipped + "/printq-rules.yml", shipped + "/printq-dashboard.json", "../../docs/operating/monitoring.md"} {
		names := metricName.FindAllString(readFile(t, path), -1)
		if len(names) == 0 {
			t.Errorf("%s names no metric", path)
		}
		for _, name := range names {
			if !slices.Contains(series, name) {
				t.Errorf("%s names %s, which a member does not have", path, name)
			}
		}
	}
}
