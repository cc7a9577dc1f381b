package spreadsheet

import (
	"errors"
	"io"
	"strings"
	"testing"
	"time"
)

func TestGuard(t *testing.T) {
	for _, text := range []string{"=1+1", "+49", "-x", "@a", "007", "1e5", "3-4", "1.10", "12:30", "MAR1", "TRUE", " a", "'=a"} {
		if guard(text) != "'"+text {
			t.Errorf("%q is written as %q", text, guard(text))
		}
	}
	for _, text := range []string{"", "2nd floor", "10.1.0.0/16", "2h", "'t Hooft", "marketing1", "a; b", "a;'b", "a=1;b=2"} {
		if guard(text) != text {
			t.Errorf("%q is written as %q", text, guard(text))
		}
	}
}

func TestRows(t *testing.T) {
	var out strings.Builder
	w := NewWriter(&out)
	err := errors.Join(w.Write("7", 7, int64(-7), nil, Plain("2026-11-01"), -time.Second), w.Write("x;=1+1;", "a,b"), w.Flush())
	if want := "\ufeff'7,7,-7,,2026-11-01,'-1s\nx;'=1+1;,\"a,b\"\n"; err != nil || out.String() != want {
		t.Errorf("got %q, %v; want %q", out.String(), err, want)
	}
	for text, want := range map[string]string{"Kitchen": "Kitchen\n", "Küche": "\ufeffKüche\n"} {
		out.Reset()
		if err := WriteAll(&out, [][]any{{text}}); err != nil || out.String() != want {
			t.Errorf("got %q, %v; want %q", out.String(), err, want)
		}
	}
}

func TestWriteErrors(t *testing.T) {
	r, closed := io.Pipe()
	r.Close()
	if NewWriter(closed).Write("a") == nil || WriteAll(closed, [][]any{{"a"}}) == nil {
		t.Error("writing to a closed pipe succeeds")
	}
}

// FuzzGuard checks that a text comes back as it was, and that no part of it begins a formula, wherever the line is split.
func FuzzGuard(f *testing.F) {
	for _, seed := range []string{"x;=1+1;", "x\t+1", "x\n-1", "x\r@a", `x;"=1"`, "x; =1", "x;;=1;=2", "x;'=1", "=1;''=2 ", ";\t=1", "'"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if back := Unguard(guard(text)); back != text {
			t.Errorf("%q came back as %q", text, back)
		}
		var out strings.Builder
		if err := WriteAll(&out, [][]any{{"a", text, "b"}}); err != nil {
			t.Fatal(err)
		}
		for field := range strings.FieldsFuncSeq(out.String(), func(r rune) bool { return strings.ContainsRune(";\t\r\n", r) }) {
			if strings.IndexAny(strings.TrimLeft(field, `" `), "=+-@") == 0 {
				t.Errorf("%q is written as %q, in which %q is a formula", text, out.String(), field)
			}
		}
	})
}
