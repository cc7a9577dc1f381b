package ticket

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"printq/internal/texts"
	"printq/internal/texts/charset"
)

// The functions in this file are those of Option.parse.

// keyword takes any text, because printers define keywords of their own.
func keyword(typed string) string {
	if !utf8.ValidString(typed) || strings.ContainsFunc(typed, unicode.IsControl) {
		return ""
	}
	return typed
}

func integer(least, most int) func(string) string {
	return func(typed string) string {
		if n, err := strconv.Atoi(typed); err == nil && least <= n && n <= most {
			return strconv.Itoa(n)
		}
		return ""
	}
}

func decimal(least, most float64) func(string) string {
	return func(typed string) string {
		if n := number(typed); least <= n && n <= most {
			return formatNumber(n)
		}
		return ""
	}
}

// number parses a number with a decimal point or comma. It returns 0 for anything else.
func number(typed string) float64 {
	n, _ := strconv.ParseFloat(strings.Replace(typed, ",", ".", 1), 64)
	return n
}

func formatNumber(n float64) string { return strconv.FormatFloat(math.Round(n*1000)/1000, 'f', -1, 64) }

func characterSet(typed string) string {
	if name, _, ok := charset.Lookup(typed); ok {
		return name
	}
	return ""
}

var trayPattern = texts.LazyRegexp(`(?i)^(?:tray[ _-]?)?([1-9]\d?)$`)

func tray(typed string) string {
	if m := trayPattern().FindStringSubmatch(typed); m != nil {
		return "tray-" + m[1]
	}
	return keyword(typed)
}

var speedPattern = texts.LazyRegexp(`^([\d.,]+) ?(ips|in|in/s|mm|mm/s|)$`)

// speed returns hundredths of a millimeter per second, as in IPP. A small number without a unit is in inches per second,
// as on a label printer's panel.
func speed(typed string) string {
	m := speedPattern().FindStringSubmatch(strings.ToLower(typed))
	if m == nil {
		return ""
	}
	n := number(m[1])
	switch {
	case strings.HasPrefix(m[2], "mm"):
		n *= 100
	case m[2] != "", n <= 20:
		n *= 2540
	}
	return integer(1000, 20*2540)(fmt.Sprintf("%.0f", n))
}

var resolutionPattern = texts.LazyRegexp(`(?i)^([1-9]\d{0,3})(?:x([1-9]\d{0,3}))? ?(?:dpi)?$`)

func resolution(typed string) string {
	switch m := resolutionPattern().FindStringSubmatch(typed); {
	case m == nil:
		return ""
	case m[2] == "" || m[2] == m[1]:
		return m[1] + "dpi"
	default:
		return m[1] + "x" + m[2] + "dpi"
	}
}
