package field

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"printq/printer/language"
	"printq/printer/quirk"
	"printq/printer/uri"
)

// HasOptions reports whether the URI sets the device's language, paper and resolution. Other devices report those themselves.
func HasOptions(device string) bool {
	return slices.Contains([]string{"socket", "lpd", "file"}, uri.Scheme(device))
}

// Language returns the first language that a URI names, or the zero Language.
func Language(device string) language.Language {
	first, _, _ := strings.Cut(cmp.Or(uri.Get(device, "speaks"), uri.Get(device, "status")), ",")
	return language.Named(first)
}

// LeavesLanguageOpen reports whether a URI is that of a raw TCP printer, and says nothing about what may be sent there.
func LeavesLanguageOpen(device string) bool {
	return uri.Scheme(device) == "socket" && Language(device).Keyword == "" && !uri.Has(device, "pjl")
}

// WithoutSize returns a URI without the options for the size of the paper.
func WithoutSize(device string) string { return uri.Without(device, "media", "length") }

// LearnedResolution returns the device.State.Learned of a Zebra that has reported its resolution.
func LearnedResolution(dpi int) string { return quirk.Learned + strconv.Itoa(dpi) + "dpi" }

// Resolution returns the number in a result of LearnedResolution, and "" for any other text.
func Resolution(learned string) string {
	dpi, _ := strconv.Atoi(strings.TrimSuffix(strings.TrimPrefix(learned, quirk.Learned), "dpi"))
	if learned != LearnedResolution(dpi) {
		return ""
	}
	return strconv.Itoa(dpi)
}
