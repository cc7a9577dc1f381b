// Package clip shortens text to a limit in bytes.
package clip

import "strings"

// UTF8 returns the first n bytes of s without those that are not valid UTF-8, such as half of the last character.
func UTF8(s string, n int) string { return strings.ToValidUTF8(s[:min(len(s), n)], "") }
