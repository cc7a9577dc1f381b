package ldap

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"

	goldap "github.com/go-ldap/ldap/v3"
)

// windowsLogin returns what to search for in Active Directory, which knows an account as NAME, DOMAIN\NAME, NAME@DNS-DOMAIN
// and by its user principal name. A name in another domain matches nothing: it is somebody else's.
func (s *session) windowsLogin(login string) ([]match, error) {
	if domain, name, ok := strings.Cut(login, `\`); ok {
		if ours, err := s.isDomain("nETBIOSName", domain); !ours || name == "" {
			return nil, err
		}
		return []match{{s.schema.login, name}}, nil
	}
	matches := []match{{s.schema.login, login}}
	if name, domain, ok := strings.Cut(login, "@"); ok {
		matches = append(matches, match{"userPrincipalName", login})
		if ours, err := s.isDomain("dnsRoot", domain); !ours || name == "" {
			return matches, err
		}
		matches = append(matches, match{s.schema.login, name})
	}
	return matches, nil
}

// isDomain reports whether name is that of the server's domain, according to the given attribute of its crossRef entry.
func (s *session) isDomain(attribute, name string) (bool, error) {
	partitions := "CN=Partitions," + s.root.value("configurationNamingContext")
	found, _, err := s.search(partitions, goldap.ScopeSingleLevel, equal("nCName", s.root.value("defaultNamingContext")), 1, attribute)
	return len(found) == 1 && match{attribute, name}.in(found[0]), err
}

// binaryForm returns the function that turns text into a value of a binary attribute, or into "" if it is malformed. It
// returns nil for all other attributes.
func binaryForm(attribute string) func(text string) string {
	switch strings.ToLower(attribute) {
	case "objectguid", "ms-ds-consistencyguid":
		return parseGUID
	case "objectsid":
		return parseSID
	}
	return nil
}

const guidSize = 16

// swapGUID converts between the order of a GUID's bytes in memory and in text: its first three fields are little-endian.
func swapGUID(b []byte) []byte {
	slices.Reverse(b[:4])
	slices.Reverse(b[4:6])
	slices.Reverse(b[6:8])
	return b
}

// formatGUID returns a GUID as Windows shows it, or "" if it is none.
func formatGUID(value string) string {
	if len(value) != guidSize {
		return ""
	}
	b := swapGUID([]byte(value))
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

func parseGUID(text string) string {
	if b, err := hex.DecodeString(strings.ReplaceAll(strings.Trim(text, "{}"), "-", "")); err == nil && len(b) == guidSize {
		return string(swapGUID(b))
	}
	if b, err := base64.StdEncoding.DecodeString(text); err == nil && len(b) == guidSize {
		return string(b)
	}
	return ""
}

// parseSID parses S-1-AUTHORITY-N-..., which is stored as the revision, the count of the Ns, the authority in six bytes,
// big-endian, and each N in four bytes, little-endian.
func parseSID(text string) string {
	rest, ok := strings.CutPrefix(text, "S-1-")
	fields := strings.Split(rest, "-")
	if !ok || len(fields) < 2 || len(fields) > 16 {
		return ""
	}
	b := []byte{1, byte(len(fields) - 1), 0, 0}
	for i, field := range fields {
		n, err := strconv.ParseUint(field, 10, 32)
		switch {
		case err != nil:
			return ""
		case i == 0:
			b = binary.BigEndian.AppendUint32(b, uint32(n))
		default:
			b = binary.LittleEndian.AppendUint32(b, uint32(n))
		}
	}
	return string(b)
}
