package queue

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
)

// labelMedia matches the end of a stored size, such as 4x6in, or of a roll's width, such as 58mm. Every member must get the same
// result, so this does not depend on the driver's parser.
var labelMedia = regexp.MustCompile(`(?:^|_)(\d{1,5}(?:\.\d+)?)(?:x(\d{1,5}(?:\.\d+)?))?(mm|in)$`)

// labelBitmapBytes returns the size of an EPL or TSPL label that is rendered on a job's own media. It returns 0 if the job names none.
// A label that is as long as its page counts as one meter.
func labelBitmapBytes(media, uri string) uint64 {
	const usualDPI, widestRoll = 203, "220mm"
	if media == "auto" {
		media = widestRoll
	}
	m := labelMedia.FindStringSubmatch(media)
	if m == nil {
		return 0
	}
	_, query, _ := strings.Cut(uri, "?")
	dpi, _ := strconv.ParseUint(lastOption(query, "dpi"), 10, 16)
	dots := func(number, unit string) uint64 {
		inches, _ := strconv.ParseFloat(number, 64)
		if unit == "mm" {
			inches /= 25.4
		}
		return uint64(inches*float64(cmp.Or(dpi, usualDPI))) + 1
	}
	width, length := dots(m[1], m[3]), dots(m[2], m[3])
	if m[2] == "" {
		length = dots("1000", "mm")
	}
	return max((width+7)/8*length, (length+7)/8*width) // the label may be turned
}
