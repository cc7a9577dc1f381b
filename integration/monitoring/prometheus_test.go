package monitoring

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// program returns the path of prometheus or promtool.
func program(t *testing.T, name string) string {
	t.Helper()
	testsize.NeedFull(t, "it runs "+name)
	path, ok := harness.LookPath(name)
	if !ok {
		harness.Missing(t, "PRINTQ_PROMTOOL", name+" is not installed (Debian: prometheus)")
	}
	return path
}

func promtool(t *testing.T, args ...string) {
	t.Helper()
	if out, err := exec.CommandContext(t.Context(), program(t, "promtool"), args...).CombinedOutput(); err != nil {
		t.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, out)
	}
}

var alertName = regexp.MustCompile(`- alert: (\w+)`)

func TestRules(t *testing.T) {
	t.Parallel()
	cases, manual := readFile(t, "testdata/alerts.yml"), readFile(t, "../../docs/operating/monitoring.md")
	for _, alert := range alertName.FindAllStringSubmatch(readFile(t, shipped, "printq-rules.yml"), -1) {
		if !strings.Contains(cases, `"`+alert[1]+`"`) {
			t.Errorf("no test makes %s fire", alert[1])
		}
		if !strings.Contains(manual, "`"+alert[1]+"`") {
			t.Errorf("the manual does not list %s", alert[1])
		}
	}
	promtool(t, "check", "rules", "--lint-fatal", shipped+"/printq-rules.yml")
	promtool(t, "test", "rules", "testdata/alerts.yml")
}

// dashboardQueries returns the queries of all panels, with Grafana's variables filled in.
func dashboardQueries(t *testing.T) (queries []string) {
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	if err := json.Unmarshal([]byte(readFile(t, shipped, "printq-dashboard.json")), &dashboard); err != nil {
		t.Fatal(err)
	}
	variables := strings.NewReplacer("$job", "printq", "$__rate_interval", "1m")
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			queries = append(queries, variables.Replace(target.Expr))
		}
	}
	if len(queries) == 0 {
		t.Fatal("the dashboard has no queries")
	}
	return queries
}

func TestDashboardQueriesParse(t *testing.T) {
	t.Parallel()
	rules := "groups:\n- name: dashboard\n  rules:\n"
	for i, query := range dashboardQueries(t) {
		rules += fmt.Sprintf("  - {record: query%d, expr: %q}\n", i, query)
	}
	path := filepath.Join(t.TempDir(), "dashboard.yml")
	writeFile(t, path, rules)
	promtool(t, "check", "rules", path)
}

// Prometheus scrapes a cluster with the example configuration, set up as its comment says. Then every panel has data.
func TestPrometheus(t *testing.T) {
	t.Parallel()
	prometheus := program(t, "prometheus")
	ctx := harness.Within(t, 30*time.Second)
	c, leader := startBusyCluster(ctx, t)
	dir := t.TempDir()
	printq := func(line string) string {
		out := harness.Command(ctx, t, append(strings.Fields(line), "--server", leader.Dir)...)
		if out.Code != 0 {
			t.Fatalf("printq %s: %s", line, out.Stderr)
		}
		return out.Stdout
	}
	printq("backup " + filepath.Join(dir, "backup"))
	config := readFile(t, shipped, "prometheus.yml")
	for _, step := range regexp.MustCompile(`(?m)^#   printq (.*) > (.*)$`).FindAllStringSubmatch(config, -1) {
		writeFile(t, filepath.Join(dir, step[2]), printq(step[1]))
	}
	targets, _ := json.Marshal(c.Addrs)
	config = regexp.MustCompile(`targets: \[.*\]`).ReplaceAllLiteralString(config, "targets: "+string(targets))
	if strings.Contains(config, "example.com") {
		t.Fatalf("the example's addresses were not replaced:\n%s", config)
	}
	writeFile(t, filepath.Join(dir, "prometheus.yml"), strings.Replace(config, "scrape_interval: 15s", "scrape_interval: 1s", 1))
	writeFile(t, filepath.Join(dir, "printq-rules.yml"), readFile(t, shipped, "printq-rules.yml"))

	addr, output := harness.FreeAddrs(t, 1)[0], filepath.Join(dir, "output")
	p, err := c.Launcher.Start(prometheus, output, "--config.file", filepath.Join(dir, "prometheus.yml"),
		"--storage.tsdb.path", filepath.Join(dir, "data"), "--web.listen-address", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer p.Kill()
	for _, query := range append([]string{"sum(up) == 3"}, dashboardQueries(t)...) {
		harness.Until(ctx, t, "there is a result for "+query, func() bool {
			if !p.Running() {
				t.Fatalf("Prometheus has ended:\n%s", harness.TailOf(output, 10))
			}
			return hasResult(ctx, addr, query)
		})
	}
}

func hasResult(ctx context.Context, addr, query string) bool {
	var answer struct {
		Data struct{ Result []json.RawMessage }
	}
	r := &harness.Request{Method: http.MethodGet, Path: "/api/v1/query", Query: url.Values{"query": {query}}}
	client := harness.NewClient(addr)
	defer client.HTTP.CloseIdleConnections()
	_, body, err := client.Try(ctx, addr, r)
	if err != nil || json.Unmarshal(body, &answer) != nil || len(answer.Data.Result) == 0 {
		harness.Sleep(ctx, 100*time.Millisecond)
		return false
	}
	return true
}
