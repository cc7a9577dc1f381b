package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"
)

// An app is one run of the program.
type app struct {
	stdin          io.Reader
	stdout, stderr io.Writer
	getenv         func(string) string
	terminal       bool          // stderr is a terminal, where hints and progress are shown
	stdoutTerminal bool          // stdout is a terminal, see jsonOut
	installed      *installation // nil in tests, which must not find the member of their host
	version        string
	flags          globalFlags
}

// execute runs a command line with the commands below root, prints its error, and returns the exit code.
func (a *app) execute(ctx context.Context, root *cobra.Command, args []string) int {
	root.SetArgs(args)
	root.SetIn(a.stdin)
	root.SetOut(a.stdout)
	root.SetErr(a.stderr)
	cmd, err := root.ExecuteContextC(ctx)
	err = a.suggestLogin(cmd, a.flags.suggestStale(cmd, err))
	if err != nil && !isSilent(err) {
		fmt.Fprintln(a.stderr, "printq: "+printable(oneLine(err)))
	}
	return exitCode(err)
}

// hint prints a line that only a person at a terminal needs.
func (a *app) hint(format string, args ...any) {
	if a.terminal {
		fmt.Fprintln(a.stderr, printable(fmt.Sprintf(format, args...)))
	}
}

// noEnvironment is the Getenv of an empty environment.
func noEnvironment(string) string { return "" }
