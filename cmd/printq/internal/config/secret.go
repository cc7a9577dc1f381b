package config

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"printq/internal/disk"
	"printq/internal/texts"
)

// This file finds the secret of a cluster. All members have the same one. It proves to the others, when they form
// the cluster, that a member belongs to it.
//
// The administrator gives it by a file or the environment. Where nobody does, it is a file in the user's configuration
// folder, so that members and commands of one user on one machine find the same secret without being told.

// SecretEnv is the environment variable that may hold the secret.
const SecretEnv = "PRINTQ_SECRET"

// ErrNoSecret means that no secret was given and that there is none in the user's configuration folder.
var ErrNoSecret = errors.New("this user has no cluster secret")

// minLength keeps out passwords that can be guessed. It is the length of what NewSecret returns.
const minLength = 26

// NewSecret returns a new secret: a word of letters and digits with at least 128 random bits.
func NewSecret() string { return rand.Text() }

// A SecretSource is where to look for the secret. The first of these that is set counts, then the user's configuration folder.
type SecretSource struct {
	File string // the path of a file that holds nothing else
	Text string // the secret itself, as in the variable SecretEnv
}

// Given reports whether the administrator has named a secret.
func (s SecretSource) Given() bool { return s.File != "" || s.Text != "" }

// Find returns the secret, or ErrNoSecret. It writes nothing.
func (s SecretSource) Find() (string, error) {
	switch {
	case s.File != "":
		text, err := read(s.File)
		if err != nil {
			return "", fmt.Errorf("--secret-file: %w", err)
		}
		return text, nil
	case s.Text != "":
		text, err := check(s.Text)
		if err != nil {
			return "", fmt.Errorf("%s: %w", SecretEnv, err)
		}
		return text, nil
	}
	path, err := userFile()
	if err != nil {
		return "", err
	}
	text, err := read(path)
	if errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("%w: %s does not exist", ErrNoSecret, path)
	}
	return text, err
}

// makeElsewhere is the advice for a user whose configuration folder cannot hold the secret.
const makeElsewhere = "make a secret with `(umask 077; printq secret > FILE)` and name it with --secret-file FILE"

// FindOrMake returns the secret. If there is none, it makes one in the user's configuration folder. Processes that do so
// at the same time all return the same one.
func (s SecretSource) FindOrMake() (string, error) {
	text, err := s.Find()
	if !errors.Is(err, ErrNoSecret) {
		return text, err
	}
	path, err := userFile()
	if err != nil {
		return "", err
	}
	if err := create(path, NewSecret()); err != nil && !errors.Is(err, fs.ErrExist) {
		return "", fmt.Errorf("keep the cluster's secret in %s: %w: %s", path, err, makeElsewhere)
	}
	return read(path)
}

func userFile() (string, error) {
	dir, err := os.UserConfigDir()
	if err != nil {
		return "", fmt.Errorf("this user has no folder for the cluster's secret (%w): %s", err, makeElsewhere)
	}
	return filepath.Join(dir, "printq", "secret"), nil
}

func read(path string) (string, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	text, err := check(string(raw))
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	return text, nil
}

// check returns the secret in a text.
func check(text string) (string, error) {
	words := strings.Fields(texts.Word([]byte(text)))
	if len(words) != 1 || len(words[0]) < minLength {
		return "", fmt.Errorf("a cluster's secret is one word of at least %d characters: make one with `printq secret`", minLength)
	}
	return words[0], nil
}

// create writes a file that only the user can read. It appears with its whole content, or fails with fs.ErrExist if
// another process was faster: a link, unlike a rename, replaces nothing.
func create(path, text string) error {
	return disk.WritePrivate(path, "secret-", []byte(text+"\n"), os.Link)
}
