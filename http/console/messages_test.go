package console

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/feature/plural"
	"golang.org/x/text/language"
)

// A catalog holds messages by their keys. A message is a string, or a map of variants.
type catalog = map[string]any

var (
	comment       = regexp.MustCompile(`(?m)^\s*//.*$`)
	stringOrName  = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\w+|,\s*}`)
	placeholder   = regexp.MustCompile(`\{([A-Za-z]+)(?::words)?\}`)
	markup        = regexp.MustCompile(`<b>[^<>]+</b>|<mark>[^<>]+</mark>|<span>[^<>]+</span>`)
	quoted        = regexp.MustCompile(`"([\w.]+)"`)
	looksLikeAKey = regexp.MustCompile(`\bt\("([^"]+)"|"([a-z]\w*(?:\.\w+)+)"`)
)

// readCatalog reads a part of a catalog, which is JSON but for comments, bare names and trailing commas.
func readCatalog(t *testing.T, name string) catalog {
	t.Helper()
	file := Find("messages/" + name + ".js")
	if file == nil {
		t.Fatalf("messages/%s.js is missing", name)
	}
	source := strings.TrimSpace(comment.ReplaceAllString(string(file.Content), ""))
	source = strings.TrimSuffix(strings.TrimPrefix(source, "export default"), ";")
	source = stringOrName.ReplaceAllStringFunc(source, func(token string) string {
		switch token[0] {
		case '"':
			return token
		case ',':
			return "}"
		}
		return `"` + token + `"`
	})
	var c catalog
	if err := json.Unmarshal([]byte(source), &c); err != nil {
		t.Fatalf("messages/%s.js: %v", name, err)
	}
	return c
}

func wholeCatalog(t *testing.T, language string) catalog {
	t.Helper()
	c := readCatalog(t, language)
	for key, message := range readCatalog(t, language+"-later") {
		if c[key] != nil {
			t.Errorf("%s: %s is in both parts", language, key)
		}
		c[key] = message
	}
	return c
}

// translations returns the languages beside English that messages.js offers.
func translations(t *testing.T) (languages []string) {
	t.Helper()
	list := regexp.MustCompile(`(?s)const languages = \{(.*?)\}`).FindSubmatch(Find("lib/messages.js").Content)
	for _, m := range regexp.MustCompile(`(\w+): "`).FindAllSubmatch(list[1], -1) {
		languages = append(languages, string(m[1]))
	}
	if len(languages) < 2 || languages[0] != "en" {
		t.Fatalf("the languages are %v", languages)
	}
	return languages[1:]
}

// The English catalog has every message that the modules name, and no other.
func TestMessagesAreUsed(t *testing.T) {
	english, used, groups := wholeCatalog(t, "en"), map[string]bool{}, map[string]bool{}
	for key := range english {
		group, _, _ := strings.Cut(key, ".")
		groups[group] = true
	}
	languages := append(translations(t), "en")
	for name, file := range files() {
		if language, is := strings.CutPrefix(name, "messages/"); is {
			if language = strings.TrimSuffix(strings.TrimSuffix(language, ".js"), "-later"); !slices.Contains(languages, language) {
				t.Errorf("messages.js does not offer %s", name)
			}
			continue
		}
		if !strings.HasSuffix(name, ".js") {
			continue
		}
		for _, m := range quoted.FindAllSubmatch(file.Content, -1) {
			used[string(m[1])] = true
		}
		for _, m := range looksLikeAKey.FindAllStringSubmatch(string(file.Content), -1) {
			group, _, _ := strings.Cut(m[2], ".")
			if key := m[1] + m[2]; english[key] == nil && (m[1] != "" || groups[group]) {
				t.Errorf("%s names the message %s, which is missing", name, key)
			}
		}
	}
	for key := range english {
		if !used[key] {
			t.Errorf("no module uses the message %s", key)
		}
	}
}

// What is shown before the other pages have loaded is in the first part of each catalog.
func TestMessagesOfFirstView(t *testing.T) {
	english, first := wholeCatalog(t, "en"), map[string]bool{}
	addImports(first, files(), "main.js")
	for _, language := range append(translations(t), "en") {
		part := readCatalog(t, language)
		for name := range first {
			if strings.HasPrefix(name, "messages/") || name == "lib/messages.js" {
				continue
			}
			for _, m := range looksLikeAKey.FindAllStringSubmatch(string(Find(name).Content), -1) {
				if key := m[1] + m[2]; english[key] != nil && part[key] == nil {
					t.Errorf("%s needs %s in messages/%s.js", name, key, language)
				}
			}
		}
	}
}

// Every translation has the messages of the English catalog, with the same placeholders, markup and variants, and with the plural
// forms of its own language.
func TestTranslations(t *testing.T) {
	english := wholeCatalog(t, "en")
	for _, name := range append(translations(t), "en") {
		translated, forms := wholeCatalog(t, name), pluralForms(name)
		for key := range translated {
			if english[key] == nil {
				t.Errorf("%s: %s is not in the English catalog", name, key)
			}
		}
		for key, message := range english {
			if err := compareMessages(message, translated[key], forms, name == "en"); err != nil {
				t.Errorf("%s: %s: %v", name, key, err)
			}
		}
	}
}

func TestMalformedTranslations(t *testing.T) {
	jobs := catalog{"one": "One job", "other": "{N:words} jobs"}
	for want, c := range map[string][2]any{
		"is missing":                  {"Print", nil},
		"is empty":                    {"Print", ""},
		"has the placeholders [jb]":   {"Delete {job}?", "{jb} löschen?"},
		"has the placeholders []":     {"Delete {job}?", "Löschen?"},
		"has the placeholders [kind]": {"Not {kind}.", "Nicht {kind}."},
		"stray":                       {"Delete {job}?", "{job} {löschen?"},
		"has the markup []":           {"<b>Stop</b>", "Halt"},
		"lacks the variant label":     {catalog{"label": "a", "other": "b"}, catalog{"other": "b"}},
		"lacks the variant few":       {jobs, catalog{"one": "a", "many": "{n}", "other": "{n}"}},
		"lacks the variant other":     {"Yes", catalog{"page": "Ja"}},
		"unknown variant lable":       {"Yes", catalog{"lable": "Ja", "other": "Ja"}},
		"spells out":                  {"{N:words} jobs", "{N:words} Aufträge"},
	} {
		if err := compareMessages(c[0], c[1], pluralForms("pl"), false); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v as %v: got %v, want %q", c[0], c[1], err, want)
		}
	}
}

var formNames = map[plural.Form]string{plural.Zero: "zero", plural.One: "one", plural.Two: "two", plural.Few: "few", plural.Many: "many", plural.Other: "other"}

// pluralForms returns the forms that a language has for whole numbers, by Unicode's CLDR. Other is always among them.
func pluralForms(name string) []string {
	forms := map[string]bool{"other": true}
	for n := range 200 {
		forms[formNames[plural.Cardinal.MatchPlural(language.MustParse(name), n, 0, 0, 0, 0)]] = true
	}
	return slices.Sorted(maps.Keys(forms))
}

// units are variants that a translation may add to any message, for words that agree with what is printed.
var units = []string{"page", "label", "sheet", "receipt", "batch", "document", "other"}

func compareMessages(english, translated any, forms []string, isEnglish bool) error {
	if translated == nil {
		return errors.New("it is missing")
	}
	source, target := variantsOf(english), variantsOf(translated)
	needed, counted := slices.Sorted(maps.Keys(source)), source["one"] != ""
	if counted {
		needed = forms
	}
	for _, name := range needed {
		if _, has := target[name]; !has {
			return fmt.Errorf("it lacks the variant %s", name)
		}
	}
	for name, text := range target {
		model := source[name]
		if model == "" || counted {
			model = source["other"]
		}
		if !slices.Contains(needed, name) && !slices.Contains(units, name) && !strings.Contains(model, "{kind}") {
			return fmt.Errorf("it has the unknown variant %s", name)
		}
		if !isEnglish {
			model = strings.ReplaceAll(model, "{kind}", "") // an English word
			if strings.Contains(text, ":words}") {
				return fmt.Errorf("%q spells out a number, which only English can", text)
			}
		}
		if name == "one" && counted {
			text += "{n}" // it may be a word
			model += "{n}"
		}
		if err := compareTexts(model, text); err != nil {
			return fmt.Errorf("%q %w", text, err)
		}
	}
	return nil
}

func variantsOf(message any) map[string]string {
	variants, has := message.(catalog)
	if !has {
		variants = catalog{"other": message}
	}
	texts := map[string]string{}
	for name, variant := range variants {
		texts[name], _ = variant.(string)
	}
	return texts
}

func compareTexts(model, text string) error {
	names := func(s string) (list []string) {
		for _, m := range placeholder.FindAllStringSubmatch(s, -1) {
			list = append(list, strings.ToLower(m[1]))
		}
		slices.Sort(list)
		return slices.Compact(list)
	}
	tags := func(s string) (list []string) {
		for _, element := range markup.FindAllString(s, -1) {
			list = append(list, element[:strings.Index(element, ">")+1])
		}
		slices.Sort(list)
		return list
	}
	bare := markup.ReplaceAllStringFunc(text, func(s string) string { return s[strings.Index(s, ">")+1 : strings.LastIndex(s, "<")] })
	switch {
	case text == "":
		return errors.New("is empty")
	case strings.ContainsAny(placeholder.ReplaceAllString(bare, ""), "{}<>"):
		return errors.New("has a stray brace or angle bracket")
	case !slices.Equal(names(text), names(model)):
		return fmt.Errorf("has the placeholders %v, want %v", names(text), names(model))
	case !slices.Equal(tags(text), tags(model)):
		return fmt.Errorf("has the markup %v, want %v", tags(text), tags(model))
	}
	return nil
}
