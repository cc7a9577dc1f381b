package queue

import (
	"math"
	"regexp"
	"strconv"
	"strings"
)

// A mediaSize is a width and a length in tenths of a millimeter. The zero value is unknown.
//
// Package ticket also reads sizes, but what the state machine reads must change only with the cluster version.
type mediaSize struct{ width, length int }

// sizeInName matches a size such as 4x6in, also at the end of a name of PWG 5101.1.
var sizeInName = regexp.MustCompile(`(?:^|_)(\d{1,4}(?:\.\d+)?)x(\d{1,4}(?:\.\d+)?)(mm|in)$`)

func sizeOf(media string) mediaSize {
	if media == "" {
		return mediaSize{}
	}
	m := sizeInName.FindStringSubmatch(strings.ToLower(media))
	if m == nil {
		return mediaSize{}
	}
	tenths := func(number string) int {
		n, _ := strconv.ParseFloat(number, 64) // the pattern has checked it
		if m[3] == "in" {
			return int(math.Round(n * 254))
		}
		return int(math.Round(n * 10))
	}
	return mediaSize{tenths(m[1]), tenths(m[2])}
}

// matches reports whether two known sizes name the same labels, such as 4x6in and 100x150mm.
func (a mediaSize) matches(b mediaSize) bool {
	const slack = 30
	apart := max(a.width-b.width, b.width-a.width, a.length-b.length, b.length-a.length)
	return b != (mediaSize{}) && apart <= slack
}
