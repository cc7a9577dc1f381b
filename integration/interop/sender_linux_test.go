package interop

import (
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// TestAllowedNetwork uses CUPS's commands from an address that is not loopback, without a password.
func TestAllowedNetwork(t *testing.T) {
	const address = "10.9.0.1" // of this namespace; a client that connects to it also comes from it
	ctx, h := newHost(t)
	h.run(ctx, "ip", "address", "replace", address+"/32", "dev", "lo")
	for _, name := range []string{"lp", "lpstat", "cancel"} {
		h.find(name)
	}
	c := harness.NewCluster(t)
	c.Members = c.Members[:1]
	_, port, _ := net.SplitHostPort(c.Members[0].Addr)
	c.Members[0].Args = []string{"--http", "0.0.0.0:" + port}
	c.Client = c.ClientOf(c.Members...)
	c.Start(c.Members...)
	c.Ready(ctx, c.Members...)
	for name, plain := range map[string]bool{"plain": true, "secure": false} {
		c.Printer(ctx, name, "")
		c.Post(ctx, "/v1/printers/"+name+"/pause")
		if err := c.Call(ctx, http.MethodPost, "/v1/printers/"+name+"/networks", api.AllowNetwork{Network: address, Plain: plain}, nil); err != nil {
			t.Fatal(err)
		}
	}
	as := func(user, line string) string {
		t.Helper()
		cmd := exec.CommandContext(ctx, "sh", "-c", line)
		cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // without a terminal, CUPS cannot ask for a password
		cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + h.dir, "CUPS_SERVER=" + address + ":" + port, "CUPS_USER=" + user}
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v: %s", line, err, out)
		}
		return string(out)
	}
	file := h.write("letter.txt", "Dear Bob\n")
	is := func(id, want string) {
		t.Helper()
		var j api.Job
		if err := c.Call(ctx, http.MethodGet, "/v1/jobs/"+id, nil, &j); err != nil || j.State != want {
			t.Fatalf("job %s is %s, want %s: %v", id, j.State, want, err)
		}
	}
	// CUPS begins without TLS, and changes to it when it is asked to.
	for _, printer := range []string{"plain", "secure"} {
		id := strings.TrimPrefix(strings.Fields(as("ann", "lp -H hold -d "+printer+" "+file))[3], printer+"-")
		is(id, "held")
		if out := as("ann", "lpstat -o "+printer); !strings.Contains(out, " ann ") {
			t.Errorf("ann sees %s", out)
		}
		if out := as("eve", "lpstat -o "+printer); !strings.Contains(out, " withheld ") {
			t.Errorf("eve sees %s", out)
		}
		as("ann", "lp -H resume -i "+id)
		is(id, "pending")
		as("eve", "! cancel "+id)
		is(id, "pending")
		as("ann", "cancel "+printer)
		is(id, "canceled")
	}

	// Go's client does not change to TLS.
	for path, want := range map[string]int{"/icons/printer-48.png": http.StatusOK, "/v1/printers": http.StatusUpgradeRequired} {
		r, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+":"+port+path, nil)
		answer, err := new(http.Transport).RoundTrip(r) // it uses no proxy
		if err != nil {
			t.Fatal(err)
		}
		if answer.Body.Close(); answer.StatusCode != want {
			t.Errorf("%s: %s", path, answer.Status)
		}
	}
}
