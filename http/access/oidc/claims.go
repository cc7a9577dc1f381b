package oidc

import (
	"maps"
	"slices"
	"strings"
	"time"

	"printq/http/access/directory"
)

// claims are what an ID token or UserInfo says about a person.
type claims map[string]any

// find returns a claim, or nil. A name with dots is a path, unless a claim has that very name, as URLs do.
func (c claims) find(name string) any {
	if value, ok := c[name]; ok {
		return value
	}
	first, rest, _ := strings.Cut(name, ".")
	if inner, ok := c[first].(map[string]any); ok {
		return claims(inner).find(rest)
	}
	return nil
}

func (c claims) text(name string) string {
	text, _ := c.find(name).(string)
	return text
}

// is reports whether a claim is true. Some providers send that as a string.
func (c claims) is(name string) bool { return c[name] == true || c[name] == "true" }

// time returns a claim that counts seconds since 1970, or the zero time if there is none.
func (c claims) time(name string) time.Time {
	if seconds, ok := c[name].(float64); ok {
		return time.Unix(int64(seconds), 0)
	}
	return time.Time{}
}

// omits reports whether the claims only refer to the named one. Entra ID does so for somebody with more than 200 groups.
func (c claims) omits(name string) bool {
	return c.find(name) == nil && (c.find("_claim_names."+name) != nil || name == "groups" && c.is("hasgroups"))
}

// items returns the values of a claim that is a list, or one value.
func (c claims) items(name string) []any {
	value := c.find(name)
	items, ok := value.([]any)
	if !ok && value != nil {
		items = []any{value}
	}
	return items
}

// list returns a claim that is a list of strings, or one string.
func (c claims) list(name string) (list []string, err error) {
	for _, item := range c.items(name) {
		text, ok := item.(string)
		if !ok {
			return nil, failure(directory.ErrMisconfigured, "the claim %q is not a list of names: check --oidc-groups", name)
		}
		list = append(list, text)
	}
	return list, nil
}

// names lists the claims for a message. Their values are personal data, and are left out.
func (c claims) names() string { return strings.Join(slices.Sorted(maps.Keys(c)), " ") }
