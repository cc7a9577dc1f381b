package main

import (
	"context"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/cmd/printq/internal/cli"
	"printq/internal/connect"
)

func TestNotifiesSystemd(t *testing.T) {
	for name, line := range map[string]string{
		"founder that waits": "serve --data d --id 1 --http 127.0.0.1:0 --peer 127.0.0.1:0 --cluster 1=127.0.0.1:1,2=" + connect.PortsForTest(t, 1)[0],
		"cluster of one":     "serve --data d --id 1 --http 127.0.0.1:0 --peer 127.0.0.1:0 --cluster 1=127.0.0.1:1",
		"head":               "head --data d --listen 127.0.0.1:0 --device file:/dev/null",
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Dir(newTestHost(t).Config)
			t.Chdir(dir)
			socket := filepath.Join(dir, "notify")
			manager, err := net.ListenPacket("unixgram", socket)
			if err != nil {
				t.Fatal(err)
			}
			defer manager.Close()
			t.Setenv("NOTIFY_SOCKET", socket)
			await := func(want string) {
				_ = manager.SetReadDeadline(time.Now().Add(time.Minute))
				for message := make([]byte, 4096); ; {
					n, _, err := manager.ReadFrom(message)
					if err != nil {
						t.Errorf("no %s: %v", want, err)
					}
					if err != nil || strings.Contains(string(message[:n]), want) {
						return
					}
				}
			}
			ctx, stop := context.WithCancel(t.Context())
			ended := make(chan int)
			go func() { ended <- run(ctx, &cli.App{Stderr: t.Output(), Getenv: cli.NoEnvironment}, split(line)) }()
			await("READY=1")
			await("WATCHDOG=1")
			stop()
			await("STOPPING=1")
			if code := <-ended; code != 0 {
				t.Errorf("exit %d", code)
			}
		})
	}
}
