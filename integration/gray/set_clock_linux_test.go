package gray

import (
	"encoding/binary"
	"encoding/json"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// buildShifted builds printq with a wall clock that tests can set. Linux has no namespace for that clock, and Go programs ignore
// libfaketime. The files in testdata are added to package main, since a change to package time would recompile everything.
var buildShifted = sync.OnceValues(func() (string, error) {
	exe, added := harness.Program()+"-shifted", map[string]string{}
	for _, name := range []string{"shifted_clock.go", "shifted_clock_amd64.s"} {
		added["../../cmd/printq/"+name] = "testdata/" + name
	}
	overlay, _ := json.Marshal(map[string]any{"Replace": added}) // strings
	if err := os.WriteFile(exe+".json", overlay, 0o600); err != nil {
		return "", err
	}
	return exe, shell("go build -ldflags='-s -w -checklinkname=0' -overlay %q.json -o %[1]q printq/cmd/printq", exe)
})

// clockScenario is a scenario that may call setClocks.
func clockScenario(t *testing.T, play func(c *cluster)) {
	t.Parallel()
	needHosts(t)
	if runtime.GOARCH != "amd64" {
		t.Skip("clocks can be set only on amd64")
	}
	exe, err := buildShifted()
	must(t, err)
	scenarioWith(t, exe, play)
}

// setClocks puts the wall clocks of hosts ahead of the true time, whether or not their members run.
func (c *cluster) setClocks(ahead time.Duration, hosts ...*host) {
	c.T.Helper()
	for _, h := range hosts {
		h.Process.Pause(c.T) // or it could read half the number
		overwrite(c.T, h.path(filepath.Dir(h.Program), "clock"), 0, binary.NativeEndian.AppendUint64(nil, uint64(ahead/time.Second)))
		h.Process.Wake()
	}
	c.began = time.Now()
}
