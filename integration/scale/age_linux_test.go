package scale

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"
	"golang.org/x/sync/errgroup"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
)

// A listing is a list of jobs whose length is the same at both ages.
type listing struct {
	what  string
	query url.Values
	jobs  int
}

// The quiet printer of TestAgedDirectory has this name and so many jobs. They are the new cluster's whole history.
const quietPrinter, quietJobs = "returns", 50

// quietOwner owns those jobs, and no others.
const quietOwner = "clerk"

var listings = [...]listing{
	{"list the waiting jobs", url.Values{"state": {"pending,held,processing,stopped"}, "limit": {"100"}}, 1},
	{"list one printer's last 50 jobs", url.Values{"printer": {quietPrinter}, "limit": {fmt.Sprint(quietJobs)}}, quietJobs},
	{"list one owner's 50 jobs", url.Values{"owner": {quietOwner}, "limit": {"100"}}, quietJobs},
	{"list one user's 50 jobs", url.Values{"user": {quietOwner}, "limit": {"100"}}, quietJobs},
	{"find a job by a key that none has", url.Values{"with_key": {"unknown"}}, 0},
	{"the same with `--history`", url.Values{"with_key": {"unknown"}, "history": {"true"}}, 0},
	{"list the aborted jobs, of which there are none", url.Values{"state": {"aborted"}, "limit": {"100"}}, 0},
	{"list the 50 jobs of a printer pattern", url.Values{"printer": {"ret*"}, "limit": {"100"}}, quietJobs},
}

// getMyJobs asks over IPP for the quiet owner's completed jobs at all printers, and checks their number.
func getMyJobs(ctx context.Context, t *testing.T, m *harness.Member, token string) {
	request := goipp.NewRequest(goipp.DefaultVersion, goipp.OpGetJobs, 1)
	request.Operation = goipp.Attributes{
		goipp.MakeAttr("attributes-charset", goipp.TagCharset, goipp.String("utf-8")),
		goipp.MakeAttr("attributes-natural-language", goipp.TagLanguage, goipp.String("en")),
		goipp.MakeAttr("printer-uri", goipp.TagURI, goipp.String("ipp://"+m.Addr+"/")),
		goipp.MakeAttr("which-jobs", goipp.TagKeyword, goipp.String("completed")),
		goipp.MakeAttr("my-jobs", goipp.TagBoolean, goipp.Boolean(true)),
	}
	body, err := request.EncodeBytes()
	if err != nil {
		t.Fatal(err)
	}
	post, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+m.Addr, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	post.Header = http.Header{"Content-Type": {goipp.ContentType}, "Authorization": {"Bearer " + token}}
	resp, err := m.HTTP.Do(post)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	var answer goipp.Message
	err = answer.Decode(resp.Body)
	if jobs := len(answer.Groups) - 1; err != nil || jobs != quietJobs {
		t.Fatalf("Get-Jobs: got %d jobs, want %d: %v, %v", jobs, quietJobs, goipp.Status(answer.Code), err)
	}
}

// get requests the list once, and checks its length. A label that is printing does not count.
func (l listing) get(ctx context.Context, m *harness.Member) error {
	_, answer, err := m.Try(ctx, m.Addr, &harness.Request{Method: http.MethodGet, Path: "/v1/jobs", Query: l.query, Timeout: 2 * time.Minute})
	var list api.Jobs
	if err == nil {
		err = json.Unmarshal(answer, &list)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", l.what, err)
	}
	jobs := 0
	for _, j := range list.Jobs {
		if j.Printer != labelPrinter {
			jobs++
		}
	}
	if jobs != l.jobs {
		return fmt.Errorf("%s: got %d jobs, want %d", l.what, jobs, l.jobs)
	}
	return nil
}

// age compares two single members that differ only in their history. Each of its subtests can run alone.
func (c *comparison) age(t *testing.T) {
	ctx := harness.Within(t, 2*time.Minute)
	pair := [2]*harness.Cluster{agedCluster(ctx, t, quietJobs), agedCluster(ctx, t, c.history)}
	var took, cpu, memory [2]float64
	for i, cluster := range pair {
		began := time.Now()
		cluster.Start(cluster.Members...)
		cluster.Ready(ctx, cluster.Members...)
		took[i], cpu[i], memory[i] = time.Since(began).Seconds(), cpuTime(t, cluster).Seconds(), float64(cluster.Usages()[0].RSS)/(1<<20)
		zebra := emulator.ZebraZT410
		zebra.PageTime = time.Millisecond
		press.Socket(t, labelPrinter, "?status=zpl&count=on", zebra, false).Make(ctx, cluster)
		printLabel(ctx, t, cluster) // the first label includes the test of the printer's counter
	}
	c.ratio(t, "a start, until the member is ready", "s", took, "")
	c.ratio(t, "CPU time of a start", "s", cpu, "")
	c.ratio(t, "memory after a start, without mapped files", "MiB", memory, "")
	t.Run("polling", func(t *testing.T) {
		v := c.byTurns(pair, func(cluster *harness.Cluster) []float64 { return c.labelsWhilePolling(ctx, t, cluster) })
		c.ratio(t, "a label, while ten clients poll lists", "ms", v, "at most 1.2")
	})
	t.Run("lists", func(t *testing.T) {
		for _, l := range listings {
			c.requestCost(t, pair, l.what, func(m *harness.Member) {
				if err := l.get(ctx, m); err != nil {
					t.Fatal(err)
				}
			})
		}
		tokens := map[*harness.Member]string{}
		for _, cluster := range pair {
			var made api.AccessToken
			if err := cluster.Call(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: quietOwner, Roles: []string{"submit"}, Rotate: true}, &made); err != nil {
				t.Fatal(err)
			}
			tokens[cluster.Members[0]] = made.Token
		}
		c.requestCost(t, pair, "list one owner's 50 jobs over IPP", func(m *harness.Member) { getMyJobs(ctx, t, m, tokens[m]) })
		c.requestCost(t, pair, "`printq job show` for the oldest job", func(m *harness.Member) { mustRun(ctx, t, m, "job", "show", "1") })
		for what, args := range map[string][]string{
			"`printq log --job` for the oldest job": {"log", "--job", "1"}, "`printq log --user` without a match": {"log", "--user", "nobody"},
		} {
			c.requestCost(t, pair, what, func(m *harness.Member) { mustRun(ctx, t, m, args...) })
		}
		c.requestCost(t, pair, "`printq status`", func(m *harness.Member) { mustRun(ctx, t, m, "status") })
	})
	t.Run("commands", func(t *testing.T) {
		server := pair[1].Members[0].Addr
		c.commandCosts(ctx, t, "`printq log`, and with `-o csv`", 1, "at most 3",
			[]string{harness.Program(), "log", "--server", server}, []string{harness.Program(), "log", "-o", "csv", "--server", server})
		if _, ok := harness.LookPath("lp"); ok {
			label := filepath.Join(t.TempDir(), "label.zpl")
			if err := os.WriteFile(label, []byte("^XA^FO50,50^FDa^FS^XZ"), 0o600); err != nil {
				t.Fatal(err)
			}
			c.commandCosts(ctx, t, "`lp`, and `printq submit`", 7, "at most 2",
				[]string{"lp", "-h", server, "-d", labelPrinter, label}, []string{harness.Program(), "submit", "-p", labelPrinter, label, "--server", server})
		}
	})
	t.Run("backup", func(t *testing.T) {
		alone := c.byTurns(pair, func(cluster *harness.Cluster) []float64 { return labelsFor(ctx, t, cluster, c.turn) })
		c.ratio(t, "a label, without other work", "ms", alone, "")
		var during, slowest, backup [2]float64
		for i, cluster := range pair {
			labels, backups := c.labelsDuringBackups(ctx, t, cluster)
			during[i], slowest[i], backup[i] = median(labels), slices.Max(labels), median(backups)
		}
		c.ratio(t, "a label, during a backup", "ms", during, "at most 2, none refused")
		c.ratio(t, "the slowest label during a backup", "ms", slowest, "")
		c.ratio(t, "the backup", "s", backup, "")
	})
}

// agedCluster prepares a single member with a history of finished jobs. Only the package node can write a data directory, so one of
// its tests does.
func agedCluster(ctx context.Context, t *testing.T, jobs int) *harness.Cluster {
	c := harness.NewCluster(t)
	m, root := c.Members[0], filepath.Join(c.Dir, "aged")
	c.Members, c.Client, m.Dir = c.Members[:1], m.Client, filepath.Join(root, "data")
	cmd := exec.CommandContext(ctx, "go", "test", "printq/node", "-v", "-count=1", "-timeout=0", "-run=^TestAgedDirectory$",
		"-args", "-aged-dir", root, "-aged-jobs", fmt.Sprint(jobs))
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	for line := range strings.Lines(string(out)) {
		if strings.Contains(line, "finished jobs") {
			t.Log(strings.TrimSpace(line))
		}
	}
	return c
}

const labelPrinter = "labels"

// printLabel returns the milliseconds from the submit of a label until it is confirmed.
func printLabel(ctx context.Context, t *testing.T, c *harness.Cluster) float64 {
	began := time.Now()
	awaitConfirmed(ctx, t, c.Client, submitOnce(ctx, t, c.Members[0], labelPrinter, fmt.Sprintf("^XA^FO50,50^FD%d^FS^XZ", began.UnixNano())))
	return milliseconds(time.Since(began))
}

// labelsFor prints one label after the other, at least one, and returns their times.
func labelsFor(ctx context.Context, t *testing.T, c *harness.Cluster, d time.Duration) (times []float64) {
	for began := time.Now(); len(times) == 0 || time.Since(began) < d; {
		times = append(times, printLabel(ctx, t, c))
	}
	return times
}

// labelsWhilePolling prints labels while ten clients request the lists. Each client pauses after an answer, so that they
// do not simply use up the processors.
func (c *comparison) labelsWhilePolling(ctx context.Context, t *testing.T, cluster *harness.Cluster) []float64 {
	const clients, pause = 10, 100 * time.Millisecond
	polling, stop := context.WithCancel(ctx)
	var group errgroup.Group
	defer func() {
		stop()
		if err := group.Wait(); err != nil {
			t.Error(err)
		}
	}()
	for i := range clients {
		group.Go(func() error {
			harness.Sleep(polling, pause/clients*time.Duration(i))
			for polling.Err() == nil {
				if err := listings[i%len(listings)].get(ctx, cluster.Members[0]); err != nil {
					return err
				}
				harness.Sleep(polling, pause)
			}
			return nil
		})
	}
	return labelsFor(ctx, t, cluster, 2*c.turn)
}

// requestCost adds a row with the member's CPU time for one request.
func (c *comparison) requestCost(t *testing.T, pair [2]*harness.Cluster, what string, request func(*harness.Member)) {
	v := c.byTurns(pair, func(cluster *harness.Cluster) []float64 {
		before, requests := cpuTime(t, cluster), 0
		for began := time.Now(); requests == 0 || time.Since(began) < c.turn/2; requests++ {
			request(cluster.Members[0])
		}
		return []float64{milliseconds(cpuTime(t, cluster)-before) / float64(requests)}
	})
	c.ratio(t, "CPU time: "+what, "ms", v, "at most 2")
}

// commandCosts compares the CPU times of two commands, without that of the members. Each runs so often in a turn.
func (c *comparison) commandCosts(ctx context.Context, t *testing.T, what string, runs int, aim string, first, second []string) {
	var samples [2][]float64
	for range c.turns * runs {
		for i, args := range [][]string{first, second} {
			cmd := exec.CommandContext(ctx, args[0], args[1:]...)
			if err := cmd.Run(); err != nil {
				t.Fatalf("%s: %v", cmd, err)
			}
			samples[i] = append(samples[i], milliseconds(cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime()))
		}
	}
	c.ratio(t, "CPU time: "+what, "ms", [2]float64{median(samples[0]), median(samples[1])}, aim)
}

// labelsDuringBackups prints labels while printq backup runs. A short backup is repeated, so that enough labels meet one.
// It returns the milliseconds of each label and the seconds of each backup.
func (c *comparison) labelsDuringBackups(ctx context.Context, t *testing.T, cluster *harness.Cluster) (labels, backups []float64) {
	file := filepath.Join(t.TempDir(), "backup")
	backingUp, stop := context.WithCancel(ctx)
	var group errgroup.Group
	defer func() { stop(); _ = group.Wait() }() // if a label fails
	group.Go(func() error {
		defer stop()
		for first := time.Now(); len(backups) == 0 || time.Since(first) < time.Duration(c.turns)*c.turn; {
			began := time.Now()
			cmd := exec.CommandContext(backingUp, harness.Program(), "backup", file, "--server", cluster.Members[0].Addr)
			if out, err := cmd.CombinedOutput(); err != nil {
				return fmt.Errorf("printq backup: %w: %s", err, out)
			}
			backups = append(backups, time.Since(began).Seconds())
		}
		return nil
	})
	for len(labels) == 0 || backingUp.Err() == nil {
		labels = append(labels, printLabel(ctx, t, cluster))
	}
	if err := group.Wait(); err != nil {
		t.Fatal(err)
	}
	return labels, backups
}
