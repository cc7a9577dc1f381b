// Package config sets the flags of a command from the environment and from a TOML file.
//
// Each flag that [Settings] returns is a key of the file and has an environment variable, so a new flag needs no code here.
// The command line wins over the environment, and the environment over the file. The values of a repeatable flag all come
// from one source.
package config

import (
	"fmt"
	"strings"

	"github.com/spf13/pflag"
)

// Flag is the flag that names the file, and Env its environment variable.
const (
	Flag = "config"
	Env  = "PRINTQ_CONFIG"
)

// Settings returns the flags that the environment and the file can set, sorted by name.
func Settings(flags *pflag.FlagSet) (list []*pflag.Flag) {
	flags.VisitAll(func(f *pflag.Flag) {
		if !f.Hidden && f.Name != "help" && f.Name != Flag {
			list = append(list, f)
		}
	})
	return list
}

// Variable returns the name of a flag's environment variable.
func Variable(f *pflag.Flag) string {
	return "PRINTQ_" + strings.ToUpper(strings.ReplaceAll(f.Name, "-", "_"))
}

// A Type is the TOML type of a key.
type Type string

// The types of keys.
const (
	String   Type = "string"
	Boolean  Type = "boolean"
	Integer  Type = "integer"
	Duration Type = "duration" // a string such as "30s"
	Array    Type = "array"    // of strings
)

// TypeOf returns the type of a flag's key.
func TypeOf(f *pflag.Flag) Type {
	switch name := f.Value.Type(); {
	case strings.HasSuffix(name, "Slice"), strings.HasSuffix(name, "Array"):
		return Array
	case strings.HasPrefix(name, "int"), strings.HasPrefix(name, "uint"):
		return Integer
	case name == "bool":
		return Boolean
	case name == "duration":
		return Duration
	}
	return String
}

// Repeatable is a pflag.Value that is called with each value of a repeatable flag. Unlike with pflag's Func, its key is an
// array.
type Repeatable func(value string) error

// Set implements pflag.Value.
func (r Repeatable) Set(value string) error { return r(value) }

// String implements pflag.Value.
func (Repeatable) String() string { return "" }

// Type implements pflag.Value.
func (Repeatable) Type() string { return "stringArray" }

// FromEnvironment sets the flags that are not set yet. An empty variable counts as unset. White space separates the values
// of a repeatable flag.
func FromEnvironment(flags *pflag.FlagSet, getenv func(string) string) error {
	for _, f := range Settings(flags) {
		text := strings.TrimSpace(getenv(Variable(f)))
		if f.Changed || text == "" {
			continue
		}
		values := []string{text}
		if TypeOf(f) == Array {
			values = strings.Fields(text)
		}
		if err := set(f, values); err != nil {
			return fmt.Errorf("%s: %w", Variable(f), err)
		}
	}
	return nil
}

// set gives a flag its values. The error does not repeat a string, which may be a secret.
func set(f *pflag.Flag, values []string) error {
	for _, value := range values {
		err := f.Value.Set(value)
		switch {
		case err == nil:
		case TypeOf(f) == Boolean:
			return fmt.Errorf("want true or false, got %q", value)
		case TypeOf(f) == Integer:
			return fmt.Errorf("want a whole number from 0, got %q", value)
		default:
			return err
		}
	}
	f.Changed = true
	return nil
}
