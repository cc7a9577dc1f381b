package config

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/spf13/pflag"
)

// load returns the flags that are set by the three sources, or the error.
func load(args string, env map[string]string, text string) string {
	var raw []string
	p := pflag.NewFlagSet("", pflag.ContinueOnError)
	p.String(Flag, "", "")
	p.String("data", "", "")
	p.String("log-level", "info", "")
	p.Uint64("low-disk", 1, "")
	p.Bool("insecure", false, "")
	p.Duration("wait", 0, "")
	p.StringSlice("host", nil, "")
	p.Var(Repeatable(func(v string) error { raw = append(raw, v); return nil }), "raw", "")
	p.Func("join", "", func(string) error { return errors.New("not an invitation") })
	p.Bool("hidden", false, "")
	f, err := Parse("f", []byte(text))
	if err == nil {
		err = errors.Join(p.MarkHidden("hidden"), p.Parse(strings.Fields(args)), FromEnvironment(p, func(name string) string { return env[name] }), f.Apply(p))
	}
	if err != nil {
		return err.Error()
	}
	var set []string
	p.VisitAll(func(f *pflag.Flag) {
		if f.Name == "raw" && f.Changed {
			set = append(set, fmt.Sprintf("raw=%q", raw))
		} else if f.Changed {
			set = append(set, f.Name+"="+f.Value.String())
		}
	})
	return strings.Join(set, " ")
}

func TestFile(t *testing.T) {
	for text, want := range map[string]string{
		"":                                 "",
		"data = 'd'\nlow-disk = 1_000":     "data=d low-disk=1000",
		"insecure = true\nwait = '90s'":    "insecure=true wait=1m30s",
		"raw = [\n'a,b', # one\n'c d',\n]": `raw=["a,b" "c d"]`,
		"host = 'a'":                       "host=[a]",

		"# a\n\nlog_level = 'x'": `f:3: unknown key "log_level": the nearest is "log-level"`,
		"data-dir = 'x'":         `f:1: unknown key "data-dir": the nearest is "data"`,
		"Hosts = []":             `f:1: unknown key "Hosts": the nearest is "host"`,
		"hidden = true":          `f:1: unknown key "hidden"`,
		"config = 'other'":       `f:1: unknown key "config"`,
		"data = 'd'\n[serve]":    `f:2: "serve" begins a table`,
		"log.level = 'info'":     `f:1: "log" begins a table`,
		"data = 'a'\ndata = 'b'": "f:2: ",
		"data = 1":               "f:1: data must be a string in quotes, got an integer",
		"data = ['a']":           "f:1: data must be a string in quotes, got an array",
		"insecure = 'false'":     "f:1: insecure must be true or false, without quotes, got a string",
		"low-disk = 1e9":         "f:1: low-disk must be an integer, without quotes, got a float",
		"low-disk = -1":          `f:1: low-disk: want a whole number from 0, got "-1"`,
		"wait = 30":              `f:1: wait must be a duration in quotes, such as "30s", got an integer`,
		"host = ['a', 1]":        `f:1: host must be an array of strings, such as ["a", "b"], got an array with an integer`,
		"join = 'secret'":        "f:1: join: not an invitation",
	} {
		got := load("", nil, text)
		if got != want && !(strings.HasPrefix(want, "f:") && strings.HasPrefix(got, want)) {
			t.Errorf("%q:\n got %s\nwant %s", text, got, want)
		}
	}
}

func TestSyntaxHints(t *testing.T) {
	for line, want := range map[string]string{
		"data = /var/lib/printq": "with text in quotes",
		"data\u00a0= 'd'":        "no-break",
		"data: 'd'":              "KEY = VALUE",
		"data = “d”":             "straight quotes",
		`data = "C:\printq"`:     "single quotes",
	} {
		if got := load("", nil, "# a\n"+line+"\n"); !strings.HasPrefix(got, "f:2: ") || !strings.Contains(got, want) {
			t.Errorf("%s: %s", line, got)
		}
	}
}

func TestPrecedence(t *testing.T) {
	env := map[string]string{"PRINTQ_DATA": "env", "PRINTQ_LOG_LEVEL": "env", "PRINTQ_RAW": "a,b  c", "PRINTQ_WAIT": "", "PRINTQ_HIDDEN": "true"}
	got := load("--data flag --insecure=false --host flag", env, "data='file'\nlog-level='file'\nraw=['file']\nwait='1s'\ninsecure=true\nhost=['file']")
	if want := `data=flag host=[flag] insecure=false log-level=env raw=["a,b" "c"] wait=1s`; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if got := load("", map[string]string{"PRINTQ_INSECURE": "maybe"}, ""); got != `PRINTQ_INSECURE: want true or false, got "maybe"` {
		t.Error(got)
	}
}

func TestEncodings(t *testing.T) {
	const text = "\ufeff# Büro\r\ndata = 'ü'\r\n"
	var wide []byte
	for _, u := range utf16.Encode([]rune(text)) {
		wide = append(wide, byte(u), byte(u>>8))
	}
	for _, saved := range []string{text, string(wide)} {
		if got := load("", nil, saved); got != "data=ü" {
			t.Errorf("%q: %s", saved, got)
		}
	}
}

// A file that can be read can be extended, and then has what it had.
func FuzzParse(f *testing.F) {
	f.Add("data = 'd' # no line end")
	f.Add("host = [\n'a']\n[t]\n\"\" = 1")
	f.Fuzz(func(t *testing.T, text string) {
		load("", nil, text)
		file, err := Parse("f", []byte(text))
		if err != nil || file.Value("added") != nil {
			return
		}
		longer, err := file.With("comment", map[string]any{"added": "'\"\n"})
		if err != nil {
			t.Fatal(err)
		}
		if next, err := Parse("f", longer); err != nil || next.Value("added") != "'\"\n" || len(next.entries) != len(file.entries)+1 {
			t.Errorf("%q: %v", longer, err)
		}
	})
}

func TestWith(t *testing.T) {
	file, err := Parse("f", []byte("# Ours.\nhost = [\n  'a', # first\n  'b',\n] # names\n\"zone\" = 'east'\ndata = 'd'\n"))
	if err != nil {
		t.Fatal(err)
	}
	got, err := file.With("New.", map[string]any{"host": []string{"c"}, "zone": "west", "peer": ":1"})
	if want := "# Ours.\nhost = ['c'] # names\nzone = 'west'\ndata = 'd'\n\n# New.\npeer = ':1'\n"; err != nil || string(got) != want {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
