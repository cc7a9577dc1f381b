package streamtest

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"printq/printer/device"
)

func DocumentWindow(format, data string) device.Window {
	job := TextJob(1)
	job.Format = format
	return Window(job, 0, 1, func(int) (device.Piece, error) { return Piece(data), nil })
}

var imageCommand = regexp.MustCompile(`(?:\x1b\*b|\^GFB,|~DYE:F,B,T,|GW0,0,|BITMAP 0,0,)(\d+)(?:W|,,|,\d+,100,|,(\d+),(?:0,)?)`)

// WithoutImages reads data as a printer does: an image, shown as #, takes as many bytes as it announces, and other zeros are ignored.
func WithoutImages(data string) string {
	m := imageCommand.FindStringSubmatch(data)
	if m == nil {
		return strings.ReplaceAll(data, "\x00", "")
	}
	before, after, _ := strings.Cut(data, m[0])
	width, _ := strconv.Atoi(m[1])
	rows, _ := strconv.Atoi(cmp.Or(m[2], "1"))
	return before + "#" + WithoutImages(after[min(width*rows, len(after)):])
}
