package backup

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"filippo.io/age"

	"printq/internal/texts"
)

// maxRecipients bounds the work that one request can ask for.
const maxRecipients = 32

// Recipients parses age public keys. No error repeats a key, which may be a secret one given by mistake.
func Recipients(keys []string) (list []age.Recipient, err error) {
	if len(keys) > maxRecipients {
		return nil, fmt.Errorf("a backup can have %d recipients, got %d", maxRecipients, len(keys))
	}
	for i, key := range keys {
		if strings.Contains(key, "AGE-SECRET-KEY-") {
			return nil, fmt.Errorf("recipient %d is a secret key: give the public one, which begins with age1", i+1)
		}
		//lint:ignore SA1019 Backups must keep working with the X25519 keys that owners have. Post-quantum keys work, too.
		parsed, err := age.ParseRecipients(strings.NewReader(strings.TrimSpace(key)))
		if err != nil || len(parsed) != 1 {
			return nil, fmt.Errorf("recipient %d is not an age public key: it begins with age1, and age-keygen prints it", i+1)
		}
		list = append(list, parsed[0])
	}
	if len(list) > 0 {
		// Age refuses to mix post-quantum keys with others. That has to show before a backup is logged.
		if _, err := age.Encrypt(new(bytes.Buffer), list...); err != nil {
			return nil, fmt.Errorf("recipients: %w", err)
		}
	}
	return list, nil
}

// Identities parses a file of age secret keys, however an editor has saved it.
func Identities(saved []byte) ([]age.Identity, error) {
	var keys strings.Builder
	for line := range strings.Lines(string(texts.Saved(saved))) {
		keys.WriteString(strings.TrimSpace(line) + "\n")
	}
	if !strings.Contains(keys.String(), "AGE-SECRET-KEY-") {
		return nil, errors.New("it has no line that begins with AGE-SECRET-KEY-: give the file that age-keygen wrote, not the public key")
	}
	return age.ParseIdentities(strings.NewReader(keys.String()))
}
