package baseline

import (
	"os"
	"strings"
	"testing"
)

func TestDamaged(t *testing.T) {
	const lines = 150
	head, scan := noise(400, lines)
	half, zeros := len(scan)/2, strings.Repeat("\x00", 4096)
	extended := strings.Replace(head, "\xff\xc0", "\xff\xc1", 1)
	restart := func(with string) string { return strings.Replace(restarting(), "\xff\xd3", with, 1) }
	noTables, padded := strings.Replace(head, "\xff\xc4", "\xff\xfe", 1), "\n"+strings.Replace(head, "\xff\xc4", "\x00\xff\xff\xc4", 1)
	for want, files := range map[bool]map[string]string{
		false: {
			"whole":          head + scan + eoi + scan,
			"extended":       extended + scan + eoi,
			"no tables":      noTables + scan + eoi,
			"padded header":  padded + scan + eoi,
			"no end":         head + scan,
			"padding":        head + scan + scan[:200] + zeros + eoi,
			"restarts":       restarting(),
			"padded restart": restart("\x00\xff\xff\xd3"),
		},
		true: {
			"half":            head + scan[:half] + eoi,
			"half extended":   extended + scan[:half] + eoi,
			"half, no tables": noTables + scan[:half] + eoi,
			"half, padded":    padded + scan[:half] + eoi,
			"arithmetic":      strings.Replace(head, "\xff\xc0", "\xff\xc9", 1) + scan + eoi,
			"hole":            head + scan[:half] + zeros + scan[half+len(zeros):] + eoi,
			"too long":        head + scan[:half] + zeros + scan[half:] + eoi,
			"invalid code":    head + "\xff\x00\xff\x00" + scan + eoi,
			"lost restart":    restart(""),
			"wrong restart":   restart("\xff\xd4"),
		},
	} {
		for name, file := range files {
			if Damaged([]byte(file), lines) != want {
				t.Errorf("%s: want %t", name, want)
			}
		}
	}
	if Damaged([]byte(head+scan[:half]+eoi), lines/3) {
		t.Error("lines that are not shown count")
	}
}

// libjpeg wrote both files. Each has several scans, restart markers and subsampled colors.
func TestDamagedScans(t *testing.T) {
	const lines = 37
	for _, name := range []string{"progressive.jpg", "separate-colors.jpg"} {
		file, err := os.ReadFile("testdata/" + name)
		if err != nil || Damaged(file, lines) || Damaged(file, lines/2) {
			t.Fatalf("%s is damaged: %v", name, err)
		}
		if Clean(file, 3, true) != nil {
			t.Errorf("%s is passed to printers", name)
		}
		scan, ok := new(header).read(file)
		if !ok {
			t.Fatalf("%s is not checked", name)
		}
		for n := len(file) - len(scan); n < len(file)-len(eoi); n++ {
			if !Damaged(append(file[:n:n], eoi...), lines) {
				t.Errorf("%s: %d of %d bytes are not damaged", name, n, len(file))
			}
		}
	}
}

func BenchmarkDamaged(b *testing.B) {
	head, scan := noise(1000, 1000)
	file := []byte(head + scan + eoi)
	b.SetBytes(int64(len(file)))
	for b.Loop() {
		Damaged(file, 1000)
	}
}
