package integration

import (
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// TestLocalPrograms sends what a proxy on the member's machine would send for anybody.
func TestLocalPrograms(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, time.Minute)
	raw := harness.FreeAddrs(t, 1)[0]
	c := harness.StartSingle(ctx, t, "--host", "print.test", "--raw", raw+"=office")
	c.Printer(ctx, "office", "")
	submit := func(status int, says string) {
		t.Helper()
		r, _ := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+c.Members[0].Addr+harness.JobsPath("office"), strings.NewReader("hello"))
		resp, err := c.HTTP.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if body, _ := io.ReadAll(resp.Body); resp.StatusCode != status || !strings.Contains(string(body), says) {
			t.Fatalf("got %s %s, want %d with %q", resp.Status, body, status, says)
		}
	}
	submit(http.StatusUnauthorized, "printq printer allow office 127.0.0.1")

	// A raw port on loopback can only be meant for local programs.
	var conn net.Conn
	harness.Until(ctx, t, "the raw port is open", func() bool {
		conn, _ = net.Dial("tcp", raw)
		return conn != nil
	})
	_, _ = io.WriteString(conn, "a label\n")
	conn.Close()
	harness.Until(ctx, t, "the raw job is stored", func() bool { return c.Call(ctx, http.MethodGet, "/v1/jobs/1", nil, nil) == nil })

	if err := c.Call(ctx, http.MethodPost, "/v1/printers/office/networks", api.AllowNetwork{Network: "127.0.0.1"}, nil); err != nil {
		t.Fatal(err)
	}
	submit(http.StatusCreated, "")
}
