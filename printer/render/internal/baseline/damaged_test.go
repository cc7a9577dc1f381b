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
			"whole":            head + scan + eoi + scan,
			"extended":         extended + scan + eoi,
			"no tables":        noTables + scan + eoi,
			"padded header":    padded + scan + eoi,
			"no end":           head + scan,
			"padding":          head + scan + scan[:200] + zeros + eoi,
			"long padding":     restart(zeros + "\xff\xd3"),
			"zeros at the end": head + scan + zeros + eoi,
			"restarts":         restarting(),
			"padded restart":   restart("\x00\xff\xff\xd3"),
		},
		true: {
			"half":            head + scan[:half] + eoi,
			"half extended":   extended + scan[:half] + eoi,
			"half, no tables": noTables + scan[:half] + eoi,
			"half, padded":    padded + scan[:half] + eoi,
			"arithmetic":      strings.Replace(head, "\xff\xc0", "\xff\xc9", 1) + scan + eoi,
			"hole":            head + scan[:half] + zeros + scan[half+len(zeros):] + eoi,
			"zeroed end":      head + scan[:half] + strings.Repeat(zeros, 20) + eoi,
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

// The zeros decode to exactly the blocks of the image, so only their meaning can show damage.
func TestGapOfTheRightLength(t *testing.T) {
	const side, blocks = 512, 64 * 64
	table := func(class, symbol string) string {
		return "\xff\xc4\x00\x14" + class + "\x01" + strings.Repeat("\x00", 15) + symbol
	}
	for name, c := range map[string]struct {
		symbol    string // of the AC code 0
		blockBits int
		want      bool
	}{
		"flat area with optimized tables": {"\x00", 2, false},
		"noise":                           {"\x01", 1 + 2*63, true},
	} {
		file := soi + "\xff\xdb\x00\x43\x00" + strings.Repeat("\x01", 64) + "\xff\xc0\x00\x0b\x08\x02\x00\x02\x00\x01\x01\x11\x00" +
			table("\x00", "\x00") + table("\x10", c.symbol) + "\xff\xda\x00\x08\x01\x01\x00\x00\x3f\x00" +
			strings.Repeat("\x00", blocks*c.blockBits/8) + eoi
		if Damaged([]byte(file), side) != c.want {
			t.Errorf("%s: want %t", name, c.want)
		}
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
