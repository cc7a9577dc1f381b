package call

import (
	"encoding/json"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

// FuzzValueCounter compares the count with that of the tokens which package json finds.
func FuzzValueCounter(f *testing.F) {
	for _, seed := range []string{`1`, `[]`, `[ ]`, `[[],{},[1]]`, `{"a":[1,2],"b\"[,":"\\","c":{"d":null}}`, `["é,\u005c", true ,-1e3]`, `]],1`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		c := &valueCounter{r: iotest.OneByteReader(strings.NewReader(text)), limit: MaxValues}
		_, err := io.Copy(io.Discard, c)
		if errors.Is(err, ErrInvalid) || !json.Valid([]byte(text)) {
			return
		}
		d := json.NewDecoder(strings.NewReader(text))
		d.UseNumber()
		if want := valuesIn(d); c.values != want {
			t.Errorf("counted %d values, want %d", c.values, want)
		}
	})
}

// valuesIn reads one value, and returns how many are inside it.
func valuesIn(d *json.Decoder) (n int) {
	token, _ := d.Token()
	if _, opens := token.(json.Delim); !opens {
		return 0
	}
	for d.More() {
		if token == json.Delim('{') {
			d.Token()
		}
		n += 1 + valuesIn(d)
	}
	d.Token()
	return n
}
