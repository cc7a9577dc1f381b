package audit

import (
	"bytes"
	"encoding/json"
	"strconv"
	"time"
)

// This file reads single fields of audit log lines, and makes a table of lines.
//
// A search looks at millions of lines, so it cannot decode each as JSON. It relies on how package queue writes them:
// without white space, and with seq first. A quotation mark inside a string is escaped, so no text can pass for a field.

// value returns the rest of a line from the value of a field on, or nil if there is no such field.
func value(line []byte, name string) []byte {
	key := append(append(make([]byte, 0, 32), name...), '"', ':')
	for from := 2; from < len(line); {
		i := bytes.Index(line[from:], key) // faster than a search that begins with a comma
		if i < 0 {
			break
		}
		if i += from; line[i-1] == '"' && line[i-2] == ',' {
			return line[i+len(key):]
		}
		from = i + len(key)
	}
	return nil
}

// Text returns a field that is a string, or "" if the line has none.
func Text(line []byte, name string) (text string) {
	v := value(line, name)
	if len(v) == 0 || v[0] != '"' {
		return ""
	}
	if end := bytes.IndexByte(v[1:], '"'); end >= 0 && bytes.IndexByte(v[:end+1], '\\') < 0 {
		return string(v[1 : end+1])
	}
	_ = json.NewDecoder(bytes.NewReader(v)).Decode(&text) // a member wrote it
	return text
}

// Number returns a field that is a number, or 0 if the line has none.
func Number(line []byte, name string) uint64 {
	v := value(line, name)
	n, _ := strconv.ParseUint(string(v[:max(bytes.IndexAny(v, ",}"), 0)]), 10, 64)
	return n
}

// Numbers returns a field that is a list of numbers.
func Numbers(line []byte, name string) (list []uint64) {
	if v := value(line, name); v != nil {
		_ = json.NewDecoder(bytes.NewReader(v)).Decode(&list) // a member wrote it
	}
	return list
}

// Type returns the type of a line.
func Type(line []byte) string { return Text(line, "type") }

// Time returns the time of a line.
func Time(line []byte) time.Time {
	t, _ := time.Parse(time.RFC3339, Text(line, "time")) // every line has one
	return t
}
