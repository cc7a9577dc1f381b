package access

import (
	"regexp"
	"strconv"
	"strings"
)

// This file decides which idempotency keys of jobs are shown to people, and how they are searched.
//
// Generated keys are recognized by their form, because stored jobs and the clients of older releases do not mark them.

// ShownKey returns a key that a sender has chosen, such as order-1042. It returns "" for a key that printq has generated.
func ShownKey(key string) string {
	first, _, _ := strings.Cut(key, "/") // a batch, or a reprint of many jobs, appends a number to the key of its request
	if fromGoClient(first) || fromConsole(first) || IsLPDKey(key) {
		return ""
	}
	return key
}

// LPDKeyPrefix begins the keys that the LPD server derives from a job's sender and content.
const LPDKeyPrefix = "lpd/"

// IsLPDKey reports whether the LPD server has generated a key.
func IsLPDKey(key string) bool { return strings.HasPrefix(key, LPDKeyPrefix) }

// fromGoClient recognizes the result of crypto/rand.Text, which the command also uses.
func fromGoClient(key string) bool {
	return len(key) == 26 && strings.Trim(key, "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567") == ""
}

// fromConsole recognizes four random 32-bit numbers with hyphens between them. They are much longer than 2027-01-15-1042.
func fromConsole(key string) bool {
	if len(key) < 36 || strings.Count(key, "-") != 3 {
		return false
	}
	for part := range strings.SplitSeq(key, "-") {
		if _, err := strconv.ParseUint(part, 10, 32); err != nil || part[0] == '0' {
			return false
		}
	}
	return true
}

// KeyMatches reports whether a job's key is the wanted one, or continues it after a slash, as the documents of a batch do.
func KeyMatches(key, wanted string) bool {
	rest, ok := strings.CutPrefix(key, wanted)
	return ok && (rest == "" || rest[0] == '/' || strings.HasSuffix(wanted, "/"))
}

var uuidOrHash = regexp.MustCompile(`[[:xdigit:]]{8}(-?[[:xdigit:]]{4}){3}-?[[:xdigit:]]{12,}`)

// KeyWords returns the text of a key in which to search for words. It leaves out UUIDs and hashes, whose parts would match
// short words and job numbers by chance.
func KeyWords(key string) string { return uuidOrHash.ReplaceAllLiteralString(ShownKey(key), " ") }
