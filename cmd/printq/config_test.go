package main

import (
	"bytes"
	"encoding/json"
	"net"
	"os"
	"strings"
	"testing"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/config"
)

// runWith runs a command line in an environment, and returns all that it prints.
func runWith(t *testing.T, env map[string]string, line string) (output string, code int) {
	var out bytes.Buffer
	a := &cli.App{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Getenv: func(name string) string { return env[name] }}
	code = run(t.Context(), a, split(line))
	return out.String(), code
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestEnvironmentOfServe(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "a.toml", "data = 'd'\nid = 1\nsecret-file = 'missing'\n")
	for _, c := range []struct {
		env        map[string]string
		line, want string
	}{
		{map[string]string{config.Env: "a.toml"}, "serve", "open missing"},
		{map[string]string{config.Env: "a.toml"}, "serve --config=", "--data is missing"},
		{map[string]string{config.Env: "a.toml"}, "config check", "a.toml: "},
		{map[string]string{"PRINTQ_ERASE_WITHIN": "0.001 seconds"}, "serve --config a.toml", "must be at least 1s, got 1ms"},
		{map[string]string{config.SecretEnv: "short"}, "serve --config a.toml", "PRINTQ_SECRET: "},
		{map[string]string{config.SecretEnv: "short"}, "serve --config a.toml --secret-file other", "open other"},
		{map[string]string{"PRINTQ_DEVICE": "file:/dev/null"}, "head", "--data is missing"},
	} {
		if got, code := runWith(t, c.env, c.line); code == 0 || !strings.Contains(got, c.want) {
			t.Errorf("%v %s: exit %d, %s", c.env, c.line, code, got)
		}
	}
}

// The member may be running, and the user may be another one than the member's.
func TestCheckChangesNothing(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	for _, name := range []string{"HOME", "XDG_CONFIG_HOME", "AppData"} {
		t.Setenv(name, dir)
	}
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	writeFile(t, "a.toml", "data = 'd'\nid = 1\ncluster = '1=127.0.0.1:1'\nhttp = '"+taken.Addr().String()+"'")
	writeFile(t, "b.toml", "data = 'd'\ndevice = 'file:/dev/null'\nlisten = '"+taken.Addr().String()+"'")
	for _, file := range []string{"a.toml", "b.toml"} {
		if got, code := runWith(t, nil, "config check "+file); code != 0 {
			t.Error(got)
		}
	}
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != 2 {
		t.Errorf("%v, %v", entries, err)
	}
}

func TestLastErrorIsLoggedAsJSON(t *testing.T) {
	for _, command := range []string{"serve", "head"} {
		if got, code := runWith(t, nil, command+" --log-format json"); code != cli.ExitUsage || !json.Valid([]byte(got)) {
			t.Errorf("exit %d, %s", code, got)
		}
	}
}

func TestCheckOfHostNames(t *testing.T) {
	t.Chdir(t.TempDir())
	check := func(host string) (string, int) {
		writeFile(t, "a.toml", "data = 'd'\nhost = ['"+host+"']")
		return runWith(t, nil, "config check a.toml")
	}
	for _, host := range []string{"*", "a", "Print_1.example.", "a.example:443", "a,b", "10.0.0.1", "10.0.0.1:80", "fd00::a", "[fd00::a]", "[fd00::a]:631", "xn--bro-hoa.example"} {
		if got, code := check(host); code != 0 {
			t.Errorf("%s: %s", host, got)
		}
	}
	for _, host := range []string{"https://c.example", "a.example, b.example", "a:80 b", "a;b", "*.example", "c.example/", "10.0.0.0/24", ":443", "büro.example"} {
		if got, code := check(host); code != 2 || !strings.Contains(got, "--host") {
			t.Errorf("%s: exit %d, %s", host, code, got)
		}
	}
}

// Earlier releases accepted any host name, so an upgrade must not keep such a member from starting.
func TestMemberStartsWithInvalidHostName(t *testing.T) {
	h := newTestHost(t)
	writeFile(t, h.Config, h.configText()+"\nhost = ['https://c.example']\n")
	h.expect("setup", 0, "")
	h.expect("status", 0, "leader")
	h.stop()
	h.expect("serve --exit-with-stdin --config "+h.Config, 0, "a host name is invalid")
}
