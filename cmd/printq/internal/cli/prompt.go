package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"printq/internal/texts"
)

// Keyboard returns standard input if it is a terminal, or else nil.
func (a *App) Keyboard() *os.File {
	if f, ok := a.Stdin.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		return f
	}
	return nil
}

// Interactive reports whether a person at a terminal can answer questions.
func (a *App) Interactive() bool {
	_, isFile := a.Stdin.(*os.File)
	return a.Terminal && (!isFile || a.Keyboard() != nil)
}

// maxAnswers is how often a question is asked. It also ends the asking when the input has ended.
const maxAnswers = 3

// Ask repeats a question until take accepts the answer. otherwise says what follows if it never does.
func (a *App) Ask(ctx context.Context, question, otherwise string, take func(answer string) error) error {
	for range maxAnswers {
		fmt.Fprint(a.Stderr, question)
		answer, err := Await(ctx, a.ReadLine)
		if err != nil {
			return err
		}
		if err = take(strings.TrimSpace(answer)); err == nil {
			return nil
		}
		fmt.Fprintln(a.Stderr, err)
	}
	return Usage("the question was not answered, so %s", otherwise)
}

// ReadSecret reads a line from standard input, without its end. A terminal shows the prompt, but not what is typed.
func (a *App) ReadSecret(ctx context.Context, prompt string) (string, error) {
	f := a.Keyboard()
	if f == nil {
		return Await(ctx, a.ReadLine)
	}
	fd := int(f.Fd())
	state, err := term.GetState(fd)
	if err != nil {
		return "", err
	}
	defer term.Restore(fd, state) // an interrupted read leaves the echo off
	fmt.Fprint(a.Stderr, prompt)
	defer fmt.Fprintln(a.Stderr)
	return Await(ctx, func() (string, error) {
		line, err := term.ReadPassword(fd)
		return string(line), err
	})
}

// MaxLine is the most bytes that ReadLine takes.
const MaxLine = 4096

// ReadLine reads a line from standard input, in any encoding of texts.Saved. It may consume more than that line.
func (a *App) ReadLine() (string, error) {
	in := bufio.NewReader(io.LimitReader(a.Stdin, MaxLine))
	var saved []byte
	for len(saved) < MaxLine {
		b, err := in.ReadByte()
		if err != nil && !errors.Is(err, io.EOF) {
			return "", err
		}
		if err == nil {
			saved = append(saved, b)
		}
		// In UTF-16, the byte of a line feed is also half of other characters.
		if line, _, ended := strings.Cut(string(texts.Saved(saved)), "\n"); ended || err != nil {
			return line, nil
		}
	}
	return "", Usage("the first line of standard input is longer than %d bytes", MaxLine)
}

// Await returns what read does, unless ctx ends first, as with Ctrl-C. Then read goes on until the program exits: a read from
// standard input cannot be canceled.
func Await(ctx context.Context, read func() (string, error)) (string, error) {
	var line string
	done := make(chan error, 1)
	go func() {
		var err error
		line, err = read()
		done <- err
	}()
	select {
	case err := <-done:
		return line, err
	case <-ctx.Done():
		return "", context.Cause(ctx)
	}
}
