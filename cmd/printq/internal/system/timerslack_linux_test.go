package system

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// TestMain doubles as the program that TestSet runs: it calls SetTimerSlack and prints what it finds.
func TestMain(m *testing.M) {
	if os.Getenv("PRINTQ_TEST_SLACK") != "" {
		SetTimerSlack()
		got, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
		fmt.Println(got, err, os.Getpid(), os.Args[1:], os.Getenv(marker) == "")
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// TestSet checks that the program re-executes itself once, with the same process id and arguments.
func TestSet(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	c := exec.Command(self, "serve", "--id", "1")
	c.Env = append(os.Environ(), "PRINTQ_TEST_SLACK=1")
	var out strings.Builder
	c.Stdout, c.Stderr = &out, &out
	if err := c.Run(); err != nil {
		t.Fatal(err, out.String())
	}
	if want := fmt.Sprintln(slack.Nanoseconds(), nil, c.Process.Pid, "[serve --id 1]", true); want != out.String() {
		t.Errorf("got  %s\nwant %s", out.String(), want)
	}
}
