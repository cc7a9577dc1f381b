package config

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/pelletier/go-toml/v2"
	"github.com/pelletier/go-toml/v2/unstable"
	"github.com/spf13/pflag"

	"printq/internal/texts"
)

// maxBytes bounds the size of a file.
const maxBytes = 1 << 20

// A File is a TOML file without tables.
type File struct {
	Path    string
	text    []byte // see texts.Saved
	entries []entry
}

type entry struct {
	key   string
	line  int
	value any
	raw   unstable.Range // from the key to the end of the value
}

// An Error is a mistake in a file.
type Error struct {
	Path string
	Line int
	Err  error
}

func (e *Error) Error() string { return fmt.Sprintf("%s:%d: %v", e.Path, e.Line, e.Err) }

// Read reads a file in any encoding that [texts.Saved] knows. A syntax error is an [*Error].
func Read(path string) (*File, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read the configuration: %w", err)
	}
	defer f.Close()
	saved, err := io.ReadAll(io.LimitReader(f, maxBytes+1))
	if err != nil {
		return nil, fmt.Errorf("read the configuration: %w", err)
	}
	if len(saved) > maxBytes {
		return nil, fmt.Errorf("read the configuration: %s is larger than 1 MiB", path)
	}
	return Parse(path, saved)
}

// Parse is like Read, for a file with the given content.
func Parse(path string, saved []byte) (*File, error) {
	f := &File{Path: path, text: texts.Saved(saved)}
	var values map[string]any
	if err := toml.Unmarshal(f.text, &values); err != nil {
		return nil, f.syntaxError(err)
	}
	var p unstable.Parser // only it knows the lines of keys
	for p.Reset(f.text); p.NextExpression(); {
		parts := p.Expression().Key()
		parts.Next()
		key, line := string(parts.Node().Data), p.Shape(parts.Node().Raw).Start.Line
		if p.Expression().Kind != unstable.KeyValue || !parts.IsLast() {
			return nil, &Error{path, line, fmt.Errorf("%q begins a table, and this file has none: write each setting as KEY = VALUE", key)}
		}
		f.entries = append(f.entries, entry{key, line, values[key], p.Expression().Raw})
	}
	return f, p.Error()
}

func (f *File) syntaxError(err error) error {
	bad, ok := errors.AsType[*toml.DecodeError](err)
	if !ok {
		return fmt.Errorf("%s: %w", f.Path, err)
	}
	line, _ := bad.Position()
	text := strings.TrimPrefix(bad.Error(), "toml: ")
	if lines := bytes.Split(f.text, []byte("\n")); line >= 1 && line <= len(lines) {
		text += syntaxHint(string(lines[line-1]))
	}
	return &Error{f.Path, line, errors.New(text)}
}

// syntaxHint returns advice for the usual mistakes in a line that is not valid TOML.
func syntaxHint(line string) string {
	_, value, assigns := strings.Cut(line, "=")
	value = strings.TrimSpace(value)
	switch {
	case strings.ContainsAny(line, "\u00a0\u202f\u3000"):
		return ": replace the no-break or wide space in this line by a plain one"
	case strings.ContainsAny(line, "“”„‘’"):
		return `: use straight quotes, as in KEY = "VALUE"`
	case strings.HasPrefix(value, `"`) && strings.Contains(value, `\`):
		return `: put a value with backslashes in single quotes, as in KEY = 'C:\printq'`
	case !assigns || !strings.ContainsAny(value, `"'`):
		return `: a setting is KEY = VALUE, with text in quotes, as in data = "/var/lib/printq"`
	}
	return ""
}

// Value returns the value of a key, or nil.
func (f *File) Value(key string) any {
	if i := slices.IndexFunc(f.entries, func(e entry) bool { return e.key == key }); i >= 0 {
		return f.entries[i].value
	}
	return nil
}

// Strings returns the value of a key that takes an array of strings, or nil.
func (f *File) Strings(key string) []string {
	if list, ok := textsOf(Array, f.Value(key)); ok {
		return list
	}
	return nil
}

// Apply sets the flags that are not set yet. It checks the name and type of the other keys, too. The error is an [*Error].
func (f *File) Apply(flags *pflag.FlagSet) error {
	settings := Settings(flags)
	for _, e := range f.entries {
		if err := e.apply(settings); err != nil {
			return &Error{f.Path, e.line, err}
		}
	}
	return nil
}

func (e entry) apply(settings []*pflag.Flag) error {
	i := slices.IndexFunc(settings, func(f *pflag.Flag) bool { return f.Name == e.key })
	if i < 0 {
		return fmt.Errorf("unknown key %q: the nearest is %q", e.key, nearest(e.key, settings))
	}
	flag := settings[i]
	values, ok := textsOf(TypeOf(flag), e.value)
	if !ok {
		return fmt.Errorf("%s must be %s, got %s", e.key, wanted[TypeOf(flag)], describe(e.value))
	}
	if flag.Changed {
		return nil
	}
	if err := set(flag, values); err != nil {
		return fmt.Errorf("%s: %w", e.key, err)
	}
	return nil
}

var wanted = map[Type]string{
	String:   "a string in quotes",
	Boolean:  "true or false, without quotes",
	Integer:  "an integer, without quotes",
	Duration: `a duration in quotes, such as "30s"`,
	Array:    `an array of strings, such as ["a", "b"]`,
}

// textsOf returns a value as the command line would give it, if it has the wanted type. One string does for an array.
func textsOf(want Type, value any) (list []string, ok bool) {
	switch v := value.(type) {
	case string:
		return []string{v}, want == String || want == Duration || want == Array
	case bool:
		return []string{strconv.FormatBool(v)}, want == Boolean
	case int64:
		return []string{strconv.FormatInt(v, 10)}, want == Integer
	case []any:
		for _, item := range v {
			text, ok := item.(string)
			if !ok {
				return nil, false
			}
			list = append(list, text)
		}
		return list, want == Array
	}
	return nil, false
}

func describe(value any) string {
	switch v := value.(type) {
	case string:
		return "a string"
	case bool:
		return "a boolean"
	case int64:
		return "an integer"
	case float64:
		return "a float"
	case map[string]any:
		return "a table"
	case []any:
		for _, item := range v {
			if _, ok := item.(string); !ok {
				return "an array with " + describe(item)
			}
		}
		return "an array"
	}
	return "a date or time"
}

// With returns the file's text in UTF-8 with the given values, which are strings or slices of them. A key that the file has stays
// in its place. The others follow a comment at the end.
func (f *File) With(comment string, values map[string]any) ([]byte, error) {
	text, added := slices.Clone(f.text), maps.Clone(values)
	for _, e := range slices.Backward(f.entries) {
		if value, ok := values[e.key]; ok {
			line, err := toml.Marshal(map[string]any{e.key: value})
			if err != nil {
				return nil, err
			}
			text = slices.Replace(text, int(e.raw.Offset), int(e.raw.Offset+e.raw.Length), bytes.TrimSpace(line)...)
			delete(added, e.key)
		}
	}
	if len(added) == 0 {
		return text, nil
	}
	lines, err := toml.Marshal(added)
	if text = bytes.TrimRight(text, "\n"); len(text) > 0 {
		text = append(text, "\n\n"...)
	}
	return fmt.Appendf(text, "# %s\n%s", comment, lines), err
}
