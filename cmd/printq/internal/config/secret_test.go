package config

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
)

// home gives the test an empty home directory.
func home(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"HOME", "XDG_CONFIG_HOME", "AppData"} {
		t.Setenv(name, dir)
	}
}

func TestProcessesAgree(t *testing.T) {
	home(t)
	if text, err := (SecretSource{}).Find(); !errors.Is(err, ErrNoSecret) {
		t.Fatalf("before there is one: %q, %v", text, err)
	}
	found := make([]string, 50)
	var group sync.WaitGroup
	for i := range found {
		group.Go(func() {
			var err error
			if found[i], err = (SecretSource{}).FindOrMake(); err != nil {
				t.Error(err)
			}
		})
	}
	group.Wait()
	for _, text := range found {
		if text != found[0] || len(text) < minLength {
			t.Fatalf("found %q and %q", text, found[0])
		}
	}
	if text, err := (SecretSource{}).Find(); text != found[0] || err != nil {
		t.Errorf("afterwards: %q, %v", text, err)
	}
	path, _ := userFile()
	files, _ := os.ReadDir(filepath.Dir(path))
	info, err := os.Stat(path)
	if err != nil || len(files) != 1 || runtime.GOOS != "windows" && info.Mode() != 0o600 {
		t.Errorf("files %v, %v, %v", files, info, err)
	}
}

func TestGiven(t *testing.T) {
	home(t)
	file := filepath.Join(t.TempDir(), "s")
	inFile, inText := NewSecret(), NewSecret()
	if err := os.WriteFile(file, []byte(inFile+"\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		SecretSource
		want, problem string
	}{
		{SecretSource{File: file, Text: inText}, inFile, ""},
		{SecretSource{Text: inText}, inText, ""},
		{SecretSource{Text: "password"}, "", "PRINTQ_SECRET: a cluster's secret is one word"},
		{SecretSource{Text: inText + " " + inFile}, "", "printq secret"},
		{SecretSource{File: file + "x", Text: inText}, "", "--secret-file"},
	} {
		got, err := c.FindOrMake()
		if got != c.want || (err == nil) != (c.problem == "") || err != nil && !strings.Contains(err.Error(), c.problem) {
			t.Errorf("%+v: %q, %v", c.SecretSource, got, err)
		}
	}
	if _, err := (SecretSource{}).Find(); !errors.Is(err, ErrNoSecret) {
		t.Errorf("a secret was made though one was given: %v", err)
	}
}

// Services and containers often have no home directory.
func TestNoHome(t *testing.T) {
	for _, name := range []string{"HOME", "XDG_CONFIG_HOME", "AppData"} {
		t.Setenv(name, "")
	}
	if _, err := (SecretSource{}).FindOrMake(); err == nil || !strings.Contains(err.Error(), "--secret-file") {
		t.Errorf("%v", err)
	}
}

func TestAsEditorsSaveIt(t *testing.T) {
	word := NewSecret()
	for saved, want := range map[string]string{
		"\xff\xfe" + strings.Join(strings.Split(word+"\r\n", ""), "\x00") + "\x00": word,
		word + "\r":              word,
		"\ufeff" + word + "\r\n": word,
	} {
		if got, err := check(saved); got != want {
			t.Errorf("%q: %q, %v", saved, got, err)
		}
	}
}
