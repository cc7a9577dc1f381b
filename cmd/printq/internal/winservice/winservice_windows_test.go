package winservice

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/svc"
)

func TestServiceSID(t *testing.T) {
	const wellKnown = "S-1-5-80-956008885-3418522649-1831038044-1853292631-2271478464"
	if got := serviceSID("TrustedInstaller"); got != wellKnown {
		t.Errorf("got %s, want %s", got, wellKnown)
	}
}

func TestAccessInheritsNothing(t *testing.T) {
	for access, entries := range map[Access]uint16{ServiceReads: 3, ServiceWrites: 3, UserWrites: 4} {
		sd, err := (&Service{Name: "test"}).descriptor(access)
		if err != nil {
			t.Fatal(err)
		}
		control, _, _ := sd.Control()
		if list, _, _ := sd.DACL(); control&windows.SE_DACL_PROTECTED == 0 || list.AceCount != entries {
			t.Errorf("%s has become %s", access, sd)
		}
	}
}

// newLog does not use t.TempDir, which Wine 8 cannot remove.
func newLog(t *testing.T) (path string) {
	dir, err := os.MkdirTemp("", "log")
	if err != nil {
		t.Fatal(err)
	}
	path = filepath.Join(dir, "agent.log")
	t.Cleanup(func() { os.Remove(path); os.Remove(path + ".old"); os.Remove(dir) })
	return path
}

func TestLogIsBoundedWhileViewed(t *testing.T) {
	path := newLog(t)
	viewer, err := os.OpenFile(path, os.O_RDONLY|os.O_CREATE, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer viewer.Close()
	half := func(letter string) string { return strings.Repeat(letter, maxLogBytes/2) }
	for letter := range strings.SplitSeq("abcde", "") {
		if _, err := logFile(path).Write([]byte(half(letter))); err != nil {
			t.Fatal(err)
		}
	}
	for file, want := range map[string]string{path + ".old": half("c") + half("d"), path: half("e")} {
		if got, _ := os.ReadFile(file); string(got) != want {
			t.Errorf("%s has %d bytes that begin with %.1q, want %d and %.1q", file, len(got), got, len(want), want)
		}
	}
}

func TestHangCrashesIntoTheLog(t *testing.T) {
	const variable = "PRINTQ_TEST_LOG"
	if path := os.Getenv(variable); path != "" {
		logFile(path).catchCrashes()
		logFile(path).Write([]byte("earlier\n"))
		synctest.Test(t, func(*testing.T) { watch(func() string { select {} }) })
		return
	}
	path := newLog(t)
	child := exec.Command(os.Args[0], "-test.run="+t.Name())
	child.Env = append(os.Environ(), variable+"="+path)
	err := child.Run()
	if log, _ := os.ReadFile(path); err == nil || !bytes.HasPrefix(log, []byte("earlier\npanic: watchdog")) {
		t.Errorf("the process ended with %v, and the log is %s", err, log)
	}
}

// Programs that stop a service keep waiting only if its checkpoint rises within each wait hint.
func TestSlowStopReportsProgress(t *testing.T) {
	s := &Service{Dir: filepath.Dir(newLog(t))}
	defer debug.SetCrashOutput(nil, debug.CrashOptions{}) // closes the log
	synctest.Test(t, func(t *testing.T) {
		requests, states := make(chan svc.ChangeRequest), make(chan svc.Status)
		go func() {
			defer close(states)
			s.supervise(func(context.Context, io.Writer) error { time.Sleep(20 * time.Second); return nil }, requests, states)
		}()
		last := <-states
		requests <- svc.ChangeRequest{Cmd: svc.Stop}
		for {
			due := time.Now().Add(time.Duration(last.WaitHint) * time.Millisecond)
			next, more := <-states
			if time.Now().After(due) || more && (next.State != svc.StopPending || next.CheckPoint <= last.CheckPoint) {
				t.Errorf("%+v followed %+v, %v after it was due", next, last, time.Since(due))
			}
			if !more {
				return
			}
			last = next
		}
	})
}

func TestKeepAwake(t *testing.T) {
	request, err := keepAwake("a test")
	if errors.Is(err, windows.ERROR_CALL_NOT_IMPLEMENTED) {
		t.Skip("Wine 8 has no power requests")
	}
	if err != nil {
		t.Fatal(err)
	}
	if err := windows.CloseHandle(request); err != nil {
		t.Error(err)
	}
}
