package legacy

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// A member that is killed loses the lines that its state file does not have yet, although readers may have seen them. They
// are written again from the log. To keep their hashes, they get the field names of da0f913.

// A field is a member of a JSON object, with its value as it is written.
type field struct {
	name  string
	value json.RawMessage
}

// reword returns a line as da0f913 wrote it, without its hash. user is that of the line's job. The result is not exact if the
// line has a reason, which was a sentence, or a digest of the records.
func reword(line []byte, user string) (old []byte, exact bool, err error) {
	fields, err := splitObject(line)
	if err != nil {
		return nil, false, err
	}
	kind := strings.Trim(string(take(slices.Clone(fields), "type").value), `"`)
	exact = !slices.Contains([]string{"void", "stopped", "checkpoint"}, kind) && !has(fields, "doubt")
	switch kind {
	case "submit", "part", "create", "subscribed":
		fields = insertUser(fields, take(fields, "for").value)
	case "reprint":
		fields = insertUser(fields, quote(user))
	}
	take(fields, "hash")
	return joinObject(fields), exact, nil
}

var oldNames = map[string]string{"for": "by", "from_page": "from"}

func has(fields []field, name string) bool {
	return slices.ContainsFunc(fields, func(f field) bool { return f.name == name })
}

// take returns a field, and leaves an empty one in its place.
func take(fields []field, name string) (taken field) {
	for i, f := range fields {
		if f.name == name {
			taken, fields[i] = f, field{}
		}
	}
	return taken
}

// insertUser puts the user where it stood.
func insertUser(fields []field, user json.RawMessage) []field {
	at := 0
	for i, f := range fields {
		if slices.Contains([]string{"state", "reason", "name", "subscription"}, f.name) {
			at = i + 1
		}
	}
	return slices.Insert(fields, at, field{"user", user})
}

// quote returns a text as the queue writes it in lines; nil if it is empty.
func quote(text string) json.RawMessage {
	if text == "" {
		return nil
	}
	b := []byte{'"'}
	for _, c := range []byte(text) {
		switch {
		case c == '"' || c == '\\':
			b = append(b, '\\', c)
		case c < ' ':
			b = fmt.Appendf(b, `\u%04x`, c)
		default:
			b = append(b, c)
		}
	}
	return append(b, '"')
}

func splitObject(object []byte) (fields []field, err error) {
	d := json.NewDecoder(bytes.NewReader(object))
	if _, err := d.Token(); err != nil {
		return nil, err
	}
	for d.More() {
		name, err := d.Token()
		if err != nil {
			return nil, err
		}
		f := field{name: fmt.Sprint(name)}
		if err := d.Decode(&f.value); err != nil {
			return nil, err
		}
		fields = append(fields, f)
	}
	return fields, nil
}

// joinObject writes the fields that have a value, under their old names.
func joinObject(fields []field) []byte {
	var members []string
	for _, f := range fields {
		if name, renamed := oldNames[f.name]; renamed {
			f.name = name
		}
		if f.value != nil {
			members = append(members, fmt.Sprintf("%q:%s", f.name, f.value))
		}
	}
	return []byte("{" + strings.Join(members, ",") + "}")
}
