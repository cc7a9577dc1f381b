package backup

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"filippo.io/age"
	"filippo.io/age/armor"
)

var header = Header{Begun: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), Software: "test"}

func write(t testing.TB, snapshot []byte, recipients ...age.Recipient) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := Write(&b, header, recipients, func(w io.Writer) error { _, err := w.Write(snapshot); return err }); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func read(file []byte, identities ...age.Identity) ([]byte, error) {
	r, err := Open(bytes.NewReader(file), identities)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}

func newKey(t testing.TB) *age.X25519Identity {
	//lint:ignore SA1019 Most owners have such keys.
	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func noise(size int) []byte {
	b := make([]byte, size)
	rand.NewChaCha8([32]byte{}).Read(b)
	return b
}

func TestRoundTrip(t *testing.T) {
	key := newKey(t)
	for _, size := range []int{0, 1, maxFrame - 1, maxFrame, maxFrame + 1, 3*maxFrame + 5} {
		snapshot := noise(size)
		for _, file := range [][]byte{write(t, snapshot), write(t, snapshot, key.Recipient())} {
			if got, err := read(file, key); err != nil || !bytes.Equal(got, snapshot) {
				t.Errorf("%d bytes came back as %d: %v", size, len(got), err)
			}
		}
	}
}

// TestFormat1 reads a backup that another program wrote by the description of the format.
func TestFormat1(t *testing.T) {
	r, err := Open(strings.NewReader(format1), nil)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(r); string(got) != "state" || err != nil || r.Header != header {
		t.Errorf("%q, %+v, %v", got, r.Header, err)
	}
}

const format1 = "printq backup 1\x0a\x00\x00\x002{\x22begun\x22:\x222026-01-02T03:04:0" +
	"5Z\x22,\x22software\x22:\x22test\x22}\xeb\x11\xda\xd1\x136c\xfd\xe4\x88\x0bEz\xd8;6,\xf3\x1d\x8c+7Zl\x12\x80" +
	"\xdcp[Kv1\x00\x00\x00\x05state\xdc\x11I3\x01\xcd\x08\x98ZS\x5cP\xe4[.w\xfa\xd6\xa1,V4+E\xe7\xe6\xaf\xbf\x8a\xf5S\xad\x00" +
	"\x00\x00\x00\xe42r\xd7\xc9z)YF\x10\x1cUQ\x82\xfau\x9c\x01n\xe3\x82\x0b\x9f\xc4i\x22\xf4\x9e\x9au\xf9\xa7"

// TestEveryChangeIsNoticed also checks that nothing corrupt is passed on before the error.
func TestEveryChangeIsNoticed(t *testing.T) {
	key, snapshot := newKey(t), noise(100)
	for _, file := range [][]byte{write(t, snapshot), write(t, snapshot, key.Recipient())} {
		check := func(what string, at int, changed []byte) {
			got, err := read(changed, key)
			if !errors.Is(err, errCorrupt) && !errors.Is(err, ErrFormat) && !errors.Is(err, errKey) || !bytes.HasPrefix(snapshot, got) {
				t.Errorf("%s at byte %d of %d: %d bytes, and %v", what, at, len(file), len(got), err)
			}
		}
		for at := range file {
			flipped := bytes.Clone(file)
			flipped[at] ^= 1 << (at % 8)
			check("a flipped bit", at, flipped)
			check("the end", at, file[:at])
		}
		check("a further byte", len(file), append(bytes.Clone(file), 0))
	}
}

func TestFramesInAnotherOrder(t *testing.T) {
	file := write(t, noise(3*maxFrame))
	const frame, last = 4 + maxFrame + 32, 4 + 32
	second := len(file) - last - 2*frame
	if _, err := read(append(file[:second:second], file[second+frame:]...)); !errors.Is(err, errCorrupt) {
		t.Errorf("a missing frame: %v", err)
	}
}

func TestErrorsNameTheCause(t *testing.T) {
	key := newKey(t)
	plain, encrypted := write(t, noise(5000)), write(t, noise(5000), key.Recipient())
	for _, c := range []struct {
		file []byte
		keys []age.Identity
		want string
	}{
		{nil, nil, "the file is empty"},
		{[]byte("%PDF-1.7 and so on"), nil, `does not begin with "printq backup"`},
		{[]byte("printq backup 2\nmore"), nil, `format "2": install a newer printq`},
		{bytes.ReplaceAll(plain, []byte("\n"), []byte("\r\n")), nil, "line ends were converted"},
		{[]byte("\xff\xfep\x00r\x00"), nil, "saved as text"},
		{plain[:3000], nil, "cut off after 3000 bytes"},
		{encrypted, nil, "give its key with --identity"},
		{encrypted, []age.Identity{newKey(t)}, "not to this key"},
	} {
		if _, err := read(c.file, c.keys...); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		}
	}
	disk := errors.New("input/output error")
	if _, err := Open(io.MultiReader(bytes.NewReader(encrypted[:300]), iotest.ErrReader(disk)), []age.Identity{key}); err != disk {
		t.Errorf("a bad disk is reported as %v", err)
	}
}

func TestArmor(t *testing.T) {
	key := newKey(t)
	var b bytes.Buffer
	w := armor.NewWriter(&b)
	w.Write(write(t, []byte("state"), key.Recipient()))
	w.Close()
	if got, err := read(b.Bytes(), key); string(got) != "state" || err != nil {
		t.Errorf("%q, %v", got, err)
	}
}

func TestAuthorityNeedsEncryption(t *testing.T) {
	var b bytes.Buffer
	if err := Write(&b, Header{Authority: "key"}, nil, func(io.Writer) error { return nil }); err == nil || b.Len() > 0 {
		t.Errorf("%d bytes were written: %v", b.Len(), err)
	}
}

func TestKeys(t *testing.T) {
	key := newKey(t)
	secret, public := key.String(), key.Recipient().String()
	for _, saved := range []string{secret, "\ufeff# created: today\r\n" + secret + " \r\n\r\n", "\t" + secret + "\r"} {
		if found, err := Identities([]byte(saved)); err != nil || len(found) != 1 {
			t.Errorf("%q: %v", saved, err)
		}
	}
	if _, err := Identities([]byte(public)); err == nil || !strings.Contains(err.Error(), "not the public key") {
		t.Errorf("a public key as an identity: %v", err)
	}
	hybrid, err := age.GenerateHybridIdentity()
	if err != nil {
		t.Fatal(err)
	}
	for _, keys := range [][]string{{secret}, {""}, {public[:20]}, {public + "\n" + public}, {public, hybrid.Recipient().String()}, make([]string, 33)} {
		if _, err := Recipients(keys); err == nil || strings.Contains(err.Error(), secret) {
			t.Errorf("%.40q: %v", keys, err)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(format1))
	f.Fuzz(func(t *testing.T, file []byte) {
		got, err := read(file)
		if err == nil && len(got) > len(file) {
			t.Errorf("%d bytes came out of %d", len(got), len(file))
		}
	})
}
