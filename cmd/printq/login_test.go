package main

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/config"
	"printq/cmd/printq/internal/login"
	"printq/integration/testsize"
	"printq/internal/connect"
)

func TestCommandsFollowLogin(t *testing.T) {
	testsize.SkipQuick(t, "waits for members to start")
	first, second, other := newTestHost(t), newTestHost(t), newTestHost(t)
	first.expect("setup", 0, "")
	second.expect("setup --join "+regexp.MustCompile(`pqjoin1\w+`).FindString(first.expect("member add", 0, "")), 0, "")
	other.expect("setup", 0, "")
	tokens := map[*testHost]string{}
	for h, name := range map[*testHost]string{first: "ann", other: "bob"} {
		tokens[h] = regexp.MustCompile(`pq1_\w+`).FindString(h.expect("token new "+name+" --role admin", 0, ""))
	}

	laptop := newTestHost(t) // it has the package, and a new home directory
	local, env := connect.PortsForTest(t, 1)[0], map[string]string{}
	expect := func(line, stdin string, code int, parts ...string) {
		t.Helper()
		var out bytes.Buffer
		a := &cli.App{Stdin: strings.NewReader(stdin), Stdout: &out, Stderr: &out, Getenv: func(name string) string { return env[name] }, Installed: laptop.Installation}
		root := newRootCmd(a)
		if env["PRINTQ_SERVER"] == "" {
			_ = root.PersistentFlags().Lookup("server").Value.Set(local) // in place of 127.0.0.1:8631
		}
		got := a.Run(t.Context(), root, split(line))
		for _, part := range parts {
			if got != code || !strings.Contains(out.String(), part) {
				t.Fatalf("%s: exit %d, want %d and %q in:\n%s", line, got, code, part, &out)
			}
		}
	}
	const fails = "whoami --timeout 100ms"
	expect(fails, "", cli.ExitNoQuorum, local)
	expect("login "+first.http, tokens[first], 0, "you are ann")
	expect("whoami", "", 0, "ann")

	// What is named or local comes first.
	expect(fails+" --server "+local, "", cli.ExitNoQuorum, local)
	env["PRINTQ_SERVER"] = local
	expect(fails, "", cli.ExitNoQuorum, local)
	clear(env)
	listener := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(`{"name":"local"}`)) }))
	unused := local
	local = listener.Listener.Addr().String()
	expect("whoami", "", 0, "local")
	listener.Close()
	local = unused
	laptop.Enabled = filepath.Join(t.TempDir(), "printq.service")
	if err := os.Mkdir(laptop.Data, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, sign := range []string{laptop.Enabled, filepath.Join(laptop.Data, "MANIFEST")} {
		writeFile(t, sign, "")
		expect(fails, "", cli.ExitNoQuorum, local, "own member", "PRINTQ_SERVER to http://"+first.http)
		os.Remove(sign)
	}

	expect("login "+other.http, tokens[other], 0, "you are bob")
	expect(fails, "", cli.ExitNoQuorum, "2 clusters", "PRINTQ_SERVER", first.http, other.http)
	expect("logout "+other.http, "", 0, "signed out")

	// The member of the login is down. The other one takes over, once it has the token and its certificate.
	quiet := &cli.App{Stdout: io.Discard, Stderr: io.Discard, Getenv: cli.NoEnvironment}
	for deadline := time.Now().Add(time.Minute); run(t.Context(), quiet, split("token list --server https://"+second.http)) != 0; {
		if time.Sleep(50 * time.Millisecond); time.Now().After(deadline) {
			t.Fatal("the second member does not accept the login")
		}
	}
	first.stop()
	expect("whoami --stale", "", 0, "ann")
}

func TestStoppedTrialComesBeforeRemoteLogin(t *testing.T) {
	newTestHost(t)
	_, err := config.SecretSource{}.FindOrMake()
	if err := errors.Join(err, login.Keep("https://print.invalid:8631", "pq1_x")); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	a := &cli.App{Stderr: &out, Getenv: cli.NoEnvironment}
	local := connect.PortsForTest(t, 1)[0]
	root := newRootCmd(a)
	_ = root.PersistentFlags().Lookup("server").Value.Set(local)
	c, err := a.Client()
	if err != nil {
		t.Fatal(err)
	}
	if got := c.Servers(); len(got) != 1 || got[0] != "http://"+local {
		t.Errorf("commands go to %q", got)
	}
}
