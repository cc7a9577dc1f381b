// Package cli has what all commands of printq share: the streams and global flags of an [App], the client, tables, prompts,
// progress bars and exit codes.
//
// The commands are in the packages below this one, by subject. Each exports its top-level commands for package main.
package cli

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"
)

// An App is one run of the program.
type App struct {
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Getenv         func(string) string
	Terminal       bool          // stderr is a terminal, where hints and progress are shown
	StdoutTerminal bool          // stdout is a terminal, see JSONOut
	Installed      *Installation // nil in tests, which must not find the member of their host
	Version        string
	Flags          GlobalFlags

	// Set by Servers: those of the login that it has chosen, or else how to use a login.
	signedIn, loginAdvice string
}

// Run runs a command line with the commands below root, prints its error, and returns the exit code.
func (a *App) Run(ctx context.Context, root *cobra.Command, args []string) int {
	root.SetArgs(args)
	root.SetIn(a.Stdin)
	root.SetOut(a.Stdout)
	root.SetErr(a.Stderr)
	cmd, err := root.ExecuteContextC(ctx)
	err = a.suggestServers(a.suggestLogin(cmd, a.Flags.suggestStale(cmd, err)))
	PrintError(a.Stderr, err)
	return ExitCode(err)
}

// PrintError prints the error that ends a command, unless it is nil or was printed before.
func PrintError(w io.Writer, err error) {
	if err != nil && !isSilent(err) {
		fmt.Fprintln(w, "printq: "+Printable(OneLine(err)))
	}
}

// Hint prints a line that only a person at a terminal needs.
func (a *App) Hint(format string, args ...any) {
	if a.Terminal {
		fmt.Fprintln(a.Stderr, Printable(fmt.Sprintf(format, args...)))
	}
}

// NoEnvironment is the Getenv of an empty environment.
func NoEnvironment(string) string { return "" }
