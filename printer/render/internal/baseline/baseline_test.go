package baseline

import (
	"bytes"
	"image"
	"image/color"
	"image/jpeg"
	"math/rand/v2"
	"strings"
	"testing"
)

// noise returns a color JPEG in 4:2:0, divided before its entropy-coded data and without its last marker.
func noise(width, height int) (head, scan string) {
	m := image.NewRGBA(image.Rect(0, 0, width, height))
	_, _ = rand.NewChaCha8([32]byte{}).Read(m.Pix)
	var b bytes.Buffer
	_ = jpeg.Encode(&b, m, &jpeg.Options{Quality: 95})
	at := strings.Index(b.String(), "\xff\xda") + 14
	return b.String()[:at], b.String()[at : b.Len()-2]
}

// restarting returns a JPEG with a restart marker between each two of its ten rows.
func restarting() string {
	file, _ := noise(40, 150)
	_, row := noise(40, 16)
	for i := range byte(9) {
		file += row + string([]byte{0xff, rst0 + i%8})
	}
	return soi + "\xff\xdd\x00\x04\x00\x03" + file[2:] + row + eoi
}

func valid() map[string]string {
	files := map[string]string{"restarts": restarting()}
	for _, size := range []image.Point{{1, 1}, {16, 16}, {17, 40}, {63, 9}} {
		head, scan := noise(size.X, size.Y)
		files[size.String()] = soi + "\xff\xe1\x00\x0asecret" + eoi + "\xff\xfe\x00\x08secret" + head[2:] + scan + eoi + "secret"
	}
	return files
}

func TestCleanKeepsPixels(t *testing.T) {
	for name, file := range valid() {
		t.Run(name, func(t *testing.T) { checkPixels(t, []byte(file)) })
	}
}

func checkPixels(t *testing.T, file []byte) {
	want, err := jpeg.Decode(bytes.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	for _, depth := range []int{1, 3} {
		m := Clean(file, 3, depth == 3)
		if m == nil || m.Depth != depth || m.Size != want.Bounds().Size() || bytes.Contains(m.Data, []byte("secret")) {
			t.Fatalf("depth %d: refused, described wrongly, or with metadata", depth)
		}
		if again := Clean(m.Data, depth, true); again == nil || !bytes.Equal(again.Data, m.Data) {
			t.Errorf("depth %d: the result is not clean", depth)
		}
		got, err := jpeg.Decode(bytes.NewReader(m.Data))
		if err != nil {
			t.Fatal(err)
		}
		for i := range m.Size.X * m.Size.Y {
			x, y := i%m.Size.X, i/m.Size.X
			pixel := want.At(x, y)
			if depth == 1 {
				pixel = color.Gray{pixel.(color.YCbCr).Y}
			}
			if got.At(x, y) != pixel {
				t.Fatalf("depth %d: %v at %d,%d, want %v", depth, got.At(x, y), x, y, pixel)
			}
		}
	}
}

func TestCleanRefuses(t *testing.T) {
	head, scan := noise(40, 40)
	file := head + scan + eoi
	set := func(marker byte, offset int, to string) string {
		at := strings.Index(file, string([]byte{0xff, marker})) + offset
		return file[:at] + to + file[at+len(to):]
	}
	for name, bad := range map[string]string{
		"progressive":       set(sof0, 1, "\xc2"),
		"12 bits":           set(sof0, 4, "\x0c"),
		"no height":         set(sof0, 5, "\x00\x00"),
		"too few blocks":    set(sof0, 6, "\x40"),
		"too many blocks":   set(sof0, 6, "\x20"),
		"4:1:1":             set(sof0, 11, "\x41"),
		"missing quantizer": set(sof0, 12, "\x03"),
		"zero quantizer":    set(dqt, 9, "\x00"),
		"wide quantizer":    set(dqt, 4, "\x10"),
		"too many codes":    set(dht, 5, "\x03\x01\x02"),
		"invalid symbol":    set(dht, 32, "\x0f"),
		"repeated symbol":   set(dht, 32, "\x00"),
		"missing table":     set(sos, 6, "\x03"),
		"unknown component": set(sos, 5, "\x09"),
		"some coefficients": set(sos, 12, "\x05"),
		"invalid code":      set(sos, 14, "\xff\x00\xff\x00"),
		"RGB":               soi + "\xff\xee\x00\x0eAdobe\x00\x64\x00\x00\x00\x00\x00" + file[2:],
		"no end":            head + scan,
		"bytes in the scan": head + scan + "more" + eoi,
		"second scan":       head + scan + head[len(head)-14:] + scan + eoi,
		"wrong restart":     strings.Replace(restarting(), "\xff\xd3", "\xff\xd4", 1),
		"late restart":      strings.Replace(restarting(), "\xff\xd3", "more\xff\xd3", 1),
	} {
		if Clean([]byte(bad), 3, true) != nil || Clean([]byte(bad), 3, false) != nil {
			t.Errorf("%s: accepted", name)
		}
	}
	if Clean([]byte(file), 1, false) != nil {
		t.Error("accepted with the wrong number of components")
	}
	for n := len(file) - 3; n >= 0; n -= 7 {
		if Clean([]byte(file[:n]+eoi), 3, true) != nil {
			t.Fatalf("accepted %d of %d bytes", n, len(file))
		}
	}
}

// Another decoder reads whatever Clean accepts.
func FuzzClean(f *testing.F) {
	for _, file := range valid() {
		f.Add([]byte(file), false)
	}
	f.Fuzz(func(t *testing.T, file []byte, color bool) {
		if m := Clean(file, 3, color); m != nil {
			if _, err := jpeg.Decode(bytes.NewReader(m.Data)); err != nil {
				t.Fatal(err)
			}
		}
	})
}
