package login

import (
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"printq/cmd/printq/internal/config"
	"printq/internal/connect"
)

type socket interface{ File() (*os.File, error) }

// giveAway makes a socket look as if another user had opened it.
func giveAway(t *testing.T, s socket, uid int) {
	f, err := s.File()
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := f.Chown(uid, -1); err != nil {
		t.Fatal(err)
	}
}

func TestStrangerGetsNoAdministratorToken(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give a socket to another user")
	}
	home(t)
	const stranger, service = 4321, 999
	theirs := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(theirs, []byte(clusterSecret), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Chown(filepath.Dir(theirs), stranger, -1); err != nil {
		t.Fatal(err)
	}
	here := Sources{Secret: config.SecretSource{Text: clusterSecret}}
	for name, c := range map[string]struct {
		Sources
		listen  string
		uid     int
		refused bool
	}{
		"a stranger":            {here, "127.0.0.1:0", stranger, true},
		"on all addresses":      {here, ":0", stranger, true},
		"the same user":         {here, "127.0.0.1:0", 0, false},
		"a service":             {here, "127.0.0.1:0", service, false},
		"the secret's owner":    {Sources{Secret: config.SecretSource{File: theirs}}, "127.0.0.1:0", stranger, false},
		"a token that is named": {Sources{Token: "pq1_given", Secret: here.Secret}, "127.0.0.1:0", stranger, false},
		"no secret":             {Sources{}, "127.0.0.1:0", stranger, false},
	} {
		t.Run(name, func(t *testing.T) {
			var config net.ListenConfig
			config.SetMultipathTCP(false) // its TCP socket would keep the first owner
			l, err := config.Listen(t.Context(), "tcp", c.listen)
			if err != nil {
				t.Fatal(err)
			}
			defer l.Close()
			giveAway(t, l.(socket), c.uid)
			_, port, _ := net.SplitHostPort(l.Addr().String())
			transport := transportFor(t, c.Sources, "127.0.0.1:"+port)
			conn, err := transport.DialContext(context.Background(), "tcp", "127.0.0.1:"+port)
			if err == nil {
				conn.Close()
			}
			if refused := err != nil && strings.Contains(err.Error(), "another user"); refused != c.refused || !refused && err != nil {
				t.Errorf("got %v", err)
			}
		})
	}
	t.Run("the listener is closed", func(t *testing.T) {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		near, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		far, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range []io.Closer{near, far} {
			defer c.Close()
		}
		l.Close()
		giveAway(t, far.(socket), stranger)
		if err := here.Identity(nil).CheckPlain(near.(*net.TCPConn)); err == nil {
			t.Error("the connection may get the token")
		}
	})
}

func transportFor(t *testing.T, s Sources, server string) *http.Transport {
	settings, err := connect.Parse(server)
	if err != nil {
		t.Fatal(err)
	}
	connect.As(s.Identity)(settings)
	transport, err := settings.Transport()
	if err != nil {
		t.Fatal(err)
	}
	return transport
}
