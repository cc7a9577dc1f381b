package texts

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"strings"
)

// This file removes access tokens and sessions from texts that are stored or logged.

// token also matches a token that is mistyped or cut short. Fewer than 32 of its 52 characters are of no use to anybody.
var token = regexp.MustCompile(`(?i)pq[sp]?1_[a-z0-9]{32}\w*`)

// RedactTokens replaces each token in a text with [token:HASH]. Equal texts stay equal and different texts stay different, so the
// result can serve as an idempotency key. The result is never longer than the text, and a second call does not change it.
func RedactTokens(text string) string {
	if !strings.Contains(text, "1_") { // most texts
		return text
	}
	return token.ReplaceAllStringFunc(text, func(secret string) string {
		return fmt.Sprintf("[token:%.12x]", sha256.Sum256([]byte(secret)))
	})
}
