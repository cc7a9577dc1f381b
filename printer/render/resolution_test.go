package render

import (
	"math"
	"strings"
	"testing"
)

const (
	pngStart  = "\x89PNG\r\n\x1a\n\x00\x00\x00\x01skip.CRC.\x00\x00\x00\x09pHYs"
	jfifStart = "\xff\xd8\xff\xe0\x00\x10JFIF\x00\x01\x01"
	exif150   = "Exif\x00\x00MM\x00*\x00\x00\x00\x08\x00\x02" + "\x01\x1a\x00\x05\x00\x00\x00\x01\x00\x00\x00\x26" +
		"\x01\x1b\x00\x05\x00\x00\x00\x01\x00\x00\x00\x26" + "\x00\x00\x00\x00" + "\x00\x00\x01\x2c\x00\x00\x00\x02"
)

var statedResolutions = map[string]resolution{
	pngStart + "\x00\x00\x1f\x38\x00\x00\x0f\x12\x01": {203, 98},
	pngStart + "\x00\x00\x1f\x38\x00\x00\x1f\x38\x00": {}, // an aspect ratio
	jfifStart + "\x01\x01\x2c\x01\x2c":                {300, 300},
	jfifStart + "\x02\x00\x50\x00\x50":                {203, 203},
	jfifStart + "\x01\x00\x01\x00\x01":                {},
	jfifStart + "\x00\x00\x01\x00\x01" + exif150:      {150, 150},
}

func TestResolution(t *testing.T) {
	for file, want := range statedResolutions {
		if r := resolutionOf(strings.NewReader(file)); math.Round(r.x) != want.x || math.Round(r.y) != want.y {
			t.Errorf("%q: %v, want %v", file, r, want)
		}
	}
}

func FuzzResolution(f *testing.F) {
	for file := range statedResolutions {
		f.Add(file)
	}
	f.Fuzz(func(t *testing.T, file string) {
		if r := resolutionOf(strings.NewReader(file)).orUsual(); !(r.x >= 30 && r.y >= 30 && r.x <= 9600 && r.y <= 9600) {
			t.Errorf("a resolution of %v", r)
		}
	})
}
