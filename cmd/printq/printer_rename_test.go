package main

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"printq/queue"
)

// TestRenameAfterInterruption breaks a rename off at each of its changes, before or after that takes effect.
func TestRenameAfterInterruption(t *testing.T) {
	const changes = 6 // create, two roles, reject, default, promote
	var want string
	for round := 2*changes + 1; round >= 2; round-- {
		var left atomic.Int64
		s := newSite(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
			if r.Method == http.MethodGet || left.Add(-1) != 0 {
				next.ServeHTTP(w, r)
				return
			}
			if round%2 == 1 {
				next.ServeHTTP(httptest.NewRecorder(), r)
			}
			w.WriteHeader(http.StatusInternalServerError)
		})
		for _, line := range []string{"printer set old --device tray:/a --keep none", "token new ann --role submit:old", "grant --group nurses operate:old"} {
			s.must(line, "")
		}
		s.node.AddJobs("old", "ann", queue.Pending)
		s.must("printer reject old", "")
		left.Store(int64(round / 2))
		if said := s.printq("printer rename old new", ""); !strings.Contains(said, "exit ") {
			t.Fatalf("round %d was not interrupted: %s", round, said)
		}
		if n := strings.Count(s.must("printers export", ""), "tray:/a"); n != 1 {
			t.Errorf("round %d: %d printers have the device", round, n)
		}
		s.must("printer rename old new", "")
		got := s.must("printers export", "") + s.must("group list", "") + s.must("jobs", "") + strings.Join(s.node.Access().Tokens()[0].Roles, " ")
		got = regexp.MustCompile(`\d{4}-\S+T\S+`).ReplaceAllString(got, "TIME") // a new minute may begin between rounds
		if want == "" {
			want = got
		}
		p, err := s.node.Printer("new")
		if err != nil || !p.Rejecting || !p.Default || len(p.Settings.Devices) != 1 || got != want || !strings.Contains(got, "submit:new") {
			t.Errorf("round %d: %v, %v\n%s\nwant\n%s", round, p, err, got, want)
		}
	}
}

func TestRenameWaitsForPaper(t *testing.T) {
	s := newSite(t, nil)
	s.must("printer set old --device tray:/a", "")
	s.node.AddJobs("old", "ann", queue.Processing)
	if said := s.printq("printer rename old new", ""); !strings.Contains(said, "printq printer pause old; old still prints") || !strings.HasSuffix(said, "exit 5\n") {
		t.Error(said)
	}
}

func TestRenameNamesTargets(t *testing.T) {
	s := newSite(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if r.URL.Path != "/v1/targets" {
			next.ServeHTTP(w, r)
			return
		}
		_, _ = w.Write([]byte(`{"targets":[{"name":"desk","printers":["old"]},{"name":"both","printers":["old","n*"]},{"name":"all"}]}`))
	})
	s.must("printer set old --device tray:/a", "")
	if said := s.must("printer rename old new", ""); !strings.Contains(said, "target desk is not told about new") || strings.Count(said, "warning") != 1 {
		t.Error(said)
	}
}

func TestCommandsNameMissedAliases(t *testing.T) {
	s := newSite(t, nil)
	s.must("printer set old --device tray:/a --max-copies 9", "")
	s.must("printer rename old new", "")
	for _, c := range []struct {
		line   string
		missed bool
	}{
		{"printer edit new --max-copies 2", true},
		{"printer edit old --max-copies 0", false},
		{"printer edit new --max-copies 3", false}, // an alias without a limit has that of its printer
		{"printer edit new --hold-for-release 8h --enforce offers --offer media=A4", false},
		{"printer edit old --hold-for-release 8h --offer media=A4", false},
		{"printer edit new --hold-for-release 0", true},
		{"printer edit new --offer media=A5", true},
		{"printer edit new --device tray:/b", false},
		{"printer reject new", true},
		{"printer accept new", false},
		{"printer pause new", false},
		{"printer allow new 192.0.2.0/24", true},
		{"printer describe new --location Hall", true},
		{"printer set new --device tray:/b --ttl 1h", true},
		{"printers apply -", true},
		{"jobs -p NEW", true},
		{"jobs -p n*", true},
		{"jobs -p *", false},
		{"jobs -p old", false},
		{"log -p new", true},
		{"usage -p new", true},
		{"usage", false},
	} {
		if said := s.must(c.line, "name,ttl\nnew,2h\n"); strings.Contains(said, "the alias old") != c.missed {
			t.Errorf("%s: %s", c.line, said)
		}
	}
}
