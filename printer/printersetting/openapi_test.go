package printersetting

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// TestOpenAPI writes each setting into three schemas. It edits the text, because the rest of the file is written by hand.
func TestOpenAPI(t *testing.T) {
	renew(t, "http/openapi.json", func(doc string) string {
		for _, s := range Table {
			if s.Kind == State {
				continue
			}
			doc = withProperty(t, doc, "Printer", s.Name, s.schema(false)+s.description())
			if s.Apart {
				doc = withProperty(t, doc, "PrinterPatch", s.Name, s.schema(true)+s.description())
				continue
			}
			doc = withProperty(t, doc, "PrinterPatch", s.Name, s.schema(true))
			doc = withProperty(t, doc, "Settings", s.Name, s.schema(false)+s.description()+s.examples())
		}
		return doc
	})
}

// schema returns the JSON members that give the type of a setting. In a patch, values may also be null.
func (s *Setting) schema(patch bool) string {
	typeOf := func(name string) string {
		if patch {
			return `"type": ["` + name + `", "null"]`
		}
		return `"type": "` + name + `"`
	}
	switch {
	case s.Kind == Devices, s.Kind == Networks:
		return typeOf("array") + `, "items": {"type": "string"}`
	case s.Kind == Defaults, s.Kind == Offers:
		return typeOf("object") + `, "additionalProperties": {` + typeOf("string") + `}`
	case s.Kind == Number:
		return typeOf("integer") + fmt.Sprintf(`, "minimum": 0, "maximum": %d`, s.Most)
	case s.Kind == Keyword && !patch:
		return typeOf("string") + `, "enum": ["` + strings.Join(s.Values, `", "`) + `"]`
	}
	return typeOf("string")
}

func (s *Setting) description() string {
	text := s.sentence(s.Usage())
	if s.Kind == Defaults || s.Kind == Offers { // their examples are not JSON
		text = s.sentence(s.Help)
	}
	if s.Kind == Duration {
		text += " At most " + s.limit() + "; 0 means the default."
	}
	if s.OmitZero {
		text += " Responses leave it out if it is not set."
	}
	quoted, _ := json.Marshal(text) // a string cannot fail
	return `, "description": ` + string(quoted)
}

func (s *Setting) examples() string {
	if s.Kind != Duration {
		return ""
	}
	return fmt.Sprintf(`, "examples": [%q]`, s.Example)
}

// withProperty replaces a property of a schema, or adds it as the first. It finds both by their indentation.
func withProperty(t *testing.T, doc, schema, name, members string) string {
	t.Helper()
	at := regexp.MustCompile(`(?s)\n {6}"` + schema + `": \{\n.*?\n {8}"properties": \{(\n.*?)\n {8}\}`).FindStringSubmatchIndex(doc)
	if at == nil {
		t.Fatalf("openapi.json has no schema %s", schema)
	}
	properties, line := doc[at[2]:at[3]], fmt.Sprintf("\n          %q: {%s}", name, members)
	if old := regexp.MustCompile(`\n {10}"` + name + `": \{(.*\}|(?s:.*?)\n {10}\})`); old.MatchString(properties) {
		properties = old.ReplaceAllLiteralString(properties, line)
	} else {
		properties = line + "," + properties
	}
	return doc[:at[2]] + properties + doc[at[3]:]
}
