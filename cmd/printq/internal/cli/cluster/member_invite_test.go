package cluster

import (
	"bytes"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/internal/connect"
)

func TestPackagedMemberNamesSetupFirst(t *testing.T) {
	dir, err := os.MkdirTemp("", "pq") // short enough for a socket
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	socket, err := net.Listen("unix", filepath.Join(dir, connect.Socket))
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	var screen, stdout bytes.Buffer
	a := &cli.App{Stdout: io.MultiWriter(&screen, &stdout), Stderr: &screen, Installed: &cli.Installation{Data: dir}}
	printJoin(a, &api.Invitation{Member: 2, Token: "pqjoin1abc"})
	const serve = "printq serve --join pqjoin1abc --data /var/lib/printq-2\n"
	if before, _, _ := strings.Cut(screen.String(), serve); !strings.Contains(before, "\nsudo printq setup --join pqjoin1abc\n") || stdout.String() != serve {
		t.Errorf("standard output has %q of:\n%s", &stdout, &screen)
	}

	a.Installed.Config = filepath.Join(dir, "printq.toml")
	if err := os.WriteFile(a.Installed.Config, []byte("shared-address = '10.0.0.10'"), 0o600); err != nil {
		t.Fatal(err)
	}
	printJoin(a, &api.Invitation{Member: 2, Token: "pqjoin1abc"})
	if strings.Count(screen.String(), "--join pqjoin1abc --shared-address 10.0.0.10") != 2 {
		t.Errorf("both commands must have the shared address:\n%s", &screen)
	}
}
