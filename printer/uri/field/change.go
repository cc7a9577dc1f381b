package field

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"printq/printer/language"
	"printq/printer/quirk"
	"printq/printer/uri"
)

// names lists the settings in the order in which they are applied, because a new language can reset the later ones.
var names = []string{"address", "language", "media", "dpi"}

// withoutLanguage removes the options that belong to one language. Those that opt out of detection stay.
func withoutLanguage(device string) string {
	for _, name := range []string{"count", "rewrite"} {
		if !strings.EqualFold(uri.Get(device, name), "off") {
			device = uri.Without(device, name)
		}
	}
	return uri.Without(device, "speaks", "status", "confirm", "window", "unit", "start", "color", "images", "jpeg", "streams", "model", "red")
}

// Change applies settings to a device URI. An empty language, media or dpi is left to detection.
func Change(device string, settings map[string]string) (_ string, err error) {
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if !slices.Contains(names, name) {
			return "", fmt.Errorf("a device has no setting %.64q: use %s", name, strings.Join(names, ", "))
		}
	}
	for _, name := range names {
		value, given := settings[name]
		switch value = strings.TrimSpace(value); {
		case !given:
		case name == "address":
			device, err = WithAddress(device, value)
		case !HasOptions(device):
			err = fmt.Errorf("%s can be set only for socket:, lpd: and file: devices", name)
		case name == "language" && value == "":
			device = uri.Without(withoutLanguage(device), "pjl", "poll")
		case name == "language":
			device, err = withLanguage(device, value)
		case value == "":
			device = uri.Without(device, name)
		default:
			device = uri.With(device, name, Compact(value))
		}
		if err != nil {
			return "", err
		}
	}
	return device, nil
}

// Compact returns a size or resolution as a URI has it. People also type 101,6 × 50 mm.
func Compact(typed string) string {
	return strings.NewReplacer("×", "x", ",", ".").Replace(strings.Join(strings.Fields(typed), ""))
}

// withLanguage sets the language that pages are rendered in, and removes the options that belong to the former one.
func withLanguage(device, name string) (string, error) {
	kind := kindFor(name)
	if kind.Language == "" {
		return "", fmt.Errorf("language must be zebra, epson or one of %s, got %.64q", strings.Join(language.Keywords(), ", "), name)
	}
	var spoken []string
	for typed := range strings.SplitSeq(cmp.Or(uri.Get(device, "speaks"), uri.Get(device, "status")), ",") {
		spoken = append(spoken, language.Named(typed).Keyword)
	}
	old, wanted := language.Named(spoken[0]), language.Named(kind.Language)
	switch i := slices.Index(spoken, wanted.Keyword); {
	case kind.Name == "epson" && !uri.Has(device, "status"): // its language may be the same
	case i == 0 && (kind.Name == "zebra") == strings.EqualFold(uri.Get(device, "status"), "zpl"):
		return device, nil
	case i > 0 && !old.Roll() && !wanted.Roll(): // the printer still reads its other languages
		return uri.With(device, "speaks", wanted.Keyword+","+strings.Join(slices.Delete(spoken, i, i+1), ",")), nil
	case !old.Roll() && !wanted.Roll():
		return uri.With(device, "speaks", wanted.Keyword), nil
	case old.Paper != "" && old.Paper != wanted.Paper, wanted.Format == language.QL:
		device = uri.Without(device, "media", "length", "dpi")
	}
	device = withoutLanguage(device)
	if !strings.EqualFold(uri.Get(device, "pjl"), "off") {
		device = uri.Without(device, "pjl")
	}
	if old.Keyword == "zpl" && kind.Asked { // polling was off because the printer might have printed the query
		device = uri.Without(device, "poll")
	}
	device, _ = quirk.Apply(uri.WithAll(device, kind.Options(uri.Scheme(device))...), "", wanted.Keyword)
	return device, nil
}

// kindFor returns the kind of printer that a language stands for. For ZPL and ESC/POS, only the names zebra and epson turn on status queries.
func kindFor(name string) language.Kind {
	l := language.Named(name)
	for _, k := range language.Kinds {
		if k.Asked && strings.EqualFold(k.Name, name) || !k.Asked && l.Roll() && k.Language == l.Keyword {
			return k
		}
	}
	return language.Kind{Language: l.Keyword}
}
