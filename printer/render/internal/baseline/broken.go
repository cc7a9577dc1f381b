package baseline

import (
	"bytes"
	"slices"
)

// BrokenTables reports whether the first scan of a sequential or progressive JPEG needs a table that is missing or invalid, so that
// no pixel can be decoded. It reports false for a header that it cannot follow.
func BrokenTables(file []byte) bool {
	var (
		frame      []byte
		onlyDC     bool
		quantizers [256]bool
		usable     = [256]bool{0: true, 1: true, acClass: true, acClass + 1: true} // decoders have defaults for these
	)
	for file = bytes.TrimPrefix(file, []byte(soi)); len(file) >= 4 && file[0] == 0xff; {
		marker, end := file[1], 2+word(file[2:])
		if marker < sof0 || marker == 0xff || rst0 <= marker && marker < sos || end < 4 || end > len(file) {
			break
		}
		b := file[4:end]
		file = file[end:]
		switch {
		case marker <= sof2 && len(b) > 6:
			frame, onlyDC = b[6:], marker == sof2
		case marker == dqt:
			for ; len(b) > 0; b = b[min(len(b), 65+64*int(b[0]>>4)):] {
				quantizers[b[0]&15] = true
			}
		case marker == dht:
			for len(b) > 16 {
				number := b[0]
				usable[number], b = skipTable(b)
			}
		case marker == sos:
			for b = b[min(1, len(b)):]; len(b) >= 2+len(allCoefficients); b = b[2:] {
				for c := range slices.Chunk(frame, 3) {
					if len(c) == 3 && c[0] == b[0] && (!quantizers[c[2]] || !usable[b[1]>>4] || !onlyDC && !usable[b[1]&15|acClass]) {
						return true
					}
				}
			}
			return false
		}
	}
	return false
}

// skipTable reports whether a lenient decoder accepts the Huffman table at the beginning of b.
func skipTable(b []byte) (usable bool, rest []byte) {
	end, free := 17, 1
	for _, n := range b[1:17] {
		end, free = end+int(n), 2*free-int(n)
	}
	if end > len(b) {
		return false, nil
	}
	return free >= 0 && (b[0] >= acClass || !slices.ContainsFunc(b[17:end], func(bits byte) bool { return bits > 15 })), b[end:]
}
