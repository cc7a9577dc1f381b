package cluster

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

// A hospital with 200 printers off and 10,000 jobs waiting, and other trouble besides.
func TestStatusFitsOnAScreen(t *testing.T) {
	mux := http.NewServeMux()
	server := httptest.NewServer(mux)
	defer server.Close()
	answer := func(path string, v any) {
		mux.HandleFunc("GET "+path, func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(v) })
	}
	cluster := api.Cluster{ID: 1, Leader: 1, Tolerates: 1}
	for id := range uint64(3) {
		cluster.Members = append(cluster.Members, api.Member{ID: id + 1, Voter: true, Connected: true, Running: true})
	}
	answer("/v1/cluster", cluster)
	answer("/v1/sites", api.Sites{})
	printers := []api.Printer{{Name: "lab", State: "stopped", Reason: "media-jam", Held: 1}, {Name: "shop", State: "stopped", Paused: true, Pending: 2}}
	printers[0].NeedsPerson = []api.Need{{Cause: "in-doubt", Jobs: 1, Job: 7}}
	for i := range 200 {
		printers = append(printers, api.Printer{
			Name: fmt.Sprint("ward-", i), State: "stopped", Reason: "connecting-to-device", Pending: 50,
			Status: []api.Device{{Detail: fmt.Sprint("device cannot be reached: socket://ward-", i)}},
		})
	}
	answer("/v1/printers", api.Printers{Printers: printers})
	mux.HandleFunc("GET /v1/jobs", func(w http.ResponseWriter, r *http.Request) {
		list := api.Jobs{Jobs: make([]api.Job, maxWaiting), Cursor: "more"}
		if r.FormValue("state") == "held" { // older than those
			list = api.Jobs{Jobs: []api.Job{{ID: 7, Printer: "lab", State: "held", Reason: "in-doubt", InDoubt: &api.Doubt{}}}}
		}
		_ = json.NewEncoder(w).Encode(list)
	})
	status := func(args ...string) string {
		var out bytes.Buffer
		a := &cli.App{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Getenv: cli.NoEnvironment}
		c := StatusCmd(a)
		a.Flags.Register(c, a.Getenv)
		if code := a.Run(t.Context(), c, append([]string{"--server", server.URL}, args...)); code != 0 {
			t.Fatalf("exit %d: %s", code, &out)
		}
		return out.String()
	}

	screen := status()
	t.Log("\n" + screen)
	if n := rows(screen); n > screenRows {
		t.Errorf("%d rows", n)
	}
	for _, want := range []string{
		"ALARM            201 printers stopped, 200 of them with 10000 jobs waiting", "ALARM            1 job in doubt", "job 7 on lab", "lab: paper jam",
		"ward-0, ward-1, ward-2 and 197 more: does not answer: check its power and cable\n", "10000 on stopped printers", "2 on paused printers: shop",
	} {
		if !strings.Contains(screen, want) {
			t.Errorf("the status lacks %q", want)
		}
	}
	if all := status("--all"); strings.Count(all, "does not answer") != 200 || rows(all) < maxWaiting {
		t.Errorf("--all prints %d rows", rows(all))
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal([]byte(status("-o", "json")), &fields); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]int{"waiting": maxWaiting, "in_doubt": 1, "alarms": 2, "stopped": 201} {
		var list []json.RawMessage
		if err := json.Unmarshal(fields[name], &list); err != nil || len(list) != want {
			t.Errorf("%s has %d entries, want %d: %v", name, len(list), want, err)
		}
	}
}

func TestStatusBlamesOnlyTheUnfitMember(t *testing.T) {
	s := &status{Cluster: &api.Cluster{ID: 2, Leader: 1, Tolerates: 1}}
	for id := uint64(1); id <= 3; id++ {
		s.Cluster.Members = append(s.Cluster.Members, api.Member{ID: id, Voter: true, Connected: true, Unfit: id == 1})
		s.views = append(s.views, view{Cluster: &api.Cluster{ID: id, Alarms: []string{"member 1 is unfit to lead", "disk space is low"}}})
	}
	screen := s.render(screenRows)
	for _, want := range []string{"ALARM            member 1 is unfit", "members 1, 2 and 3: disk space", "but member 1 may be unable to print"} {
		if strings.Count(screen, want) != 1 {
			t.Errorf("want %q once in\n%s", want, screen)
		}
	}
}

func TestStatusHidesNoTroubleWithWaitingJobs(t *testing.T) {
	var list []api.Printer
	for i, reason := range []string{"door-open", "toner-empty", "media-jam", "media-empty-error", "timed-out", "connecting-to-device"} {
		list = append(list, api.Printer{Name: fmt.Sprint("p", i), State: "stopped", Reason: reason, Pending: max(0, i-1)})
	}
	const want = "p5 and p4: does not answer|p3: out of paper: load paper|p2: paper jam: clear the jam|and 2 other causes"
	if got := strings.Join(stoppedByCause(list, 1), "|"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestStatusWhileAMemberRestarts(t *testing.T) {
	silent := view{server: "c", err: client.ErrNoServer}
	third := func(starting bool) view { return view{Cluster: &api.Cluster{Cluster: "C", ID: 3, Starting: starting}} }
	for _, c := range []struct {
		name      string
		connected bool // member 3, as the leader sees it
		views     []view
		advice    string
	}{
		{"stopping", true, []view{silent}, ""},
		{"starting", false, []view{third(true)}, ""},
		{"cut off", false, []view{third(false)}, "firewall"},
		{"replaced", true, []view{silent, third(false)}, "--server"},
	} {
		v := &api.Cluster{Cluster: "C", ID: 1, Leader: 1}
		for id := uint64(1); id <= 3; id++ {
			v.Members = append(v.Members, api.Member{ID: id, Voter: true, Connected: id < 3 || c.connected, Running: id < 3 || c.connected})
		}
		s := &status{Cluster: v, views: append(c.views, view{Cluster: v}, view{Cluster: &api.Cluster{Cluster: "C", ID: 2, Leader: 1}})}
		s.completeMembers()
		alarms := strings.Join(s.alarms(true), "\n")
		for _, advice := range []string{"firewall", "--server"} {
			if strings.Contains(alarms, advice) != (advice == c.advice) {
				t.Errorf("%s: %q", c.name, alarms)
			}
		}
	}
}

// A leader that finishes its pages has closed its HTTP port, but is still connected. The alarm must stay, because it tells the
// administrator not to restart the next member yet.
func TestStoppingLeaderIsAnAlarmThatSaysToWait(t *testing.T) {
	cluster := &api.Cluster{ID: 1, Leader: 2, Members: []api.Member{{ID: 1, Connected: true}, {ID: 2, Connected: true}}}
	s := &status{Cluster: cluster, views: []view{{server: "a", Cluster: cluster}, {server: "b", err: client.ErrNoServer}}}
	alarms := s.serverAlarms()
	if len(alarms) != 1 || !strings.HasPrefix(alarms[0], "b does not answer: if its member is restarting, wait") {
		t.Errorf("alarms: %q", alarms)
	}
}
