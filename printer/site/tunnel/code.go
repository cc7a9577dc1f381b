package tunnel

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"printq/internal/texts"
	"printq/printer/uri"
)

// A Code lets one agent join as a site. It says where the cluster is, and how to recognize it.
type Code struct {
	Site   string
	Secret [32]byte
	// Authority is the SHA-256 of the certificate of the cluster's authority.
	Authority [32]byte
	// Addresses are as CheckAddress wants them. Follow means that they are the members' own, so the agent also uses those of later members.
	Addresses []string
	Follow    bool
}

// A code is codePrefix and, in base64url: flags (1 byte), the secret, the authority, the site and the addresses with spaces between
// them, and the CRC-32 of all that.
const (
	codePrefix  = "pqsite1_"
	followFlag  = 1
	fixedLength = 1 + 32 + 32
	maxCode     = 8 << 10
	maxAddress  = 255
)

// NewCode returns a code with a random secret.
func NewCode(site string, authority [32]byte, addresses []string, follow bool) Code {
	c := Code{Site: site, Authority: authority, Addresses: addresses, Follow: follow}
	_, _ = rand.Read(c.Secret[:]) // never fails
	return c
}

// Hash returns what the log keeps of the code.
func (c Code) Hash() [32]byte { return sha256.Sum256(c.Secret[:]) }

// String returns the code as one word that needs no quotes in a shell.
func (c Code) String() string {
	flags := []byte{0}
	if c.Follow {
		flags[0] = followFlag
	}
	b := slices.Concat(flags, c.Secret[:], c.Authority[:], []byte(c.Site+" "+strings.Join(c.Addresses, " ")))
	return codePrefix + base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint32(b, crc32.ChecksumIEEE(b)))
}

var errDamagedCode = errors.New("the code is incomplete or mistyped: copy all of it again")

// ParseCode reads what String has returned. It ignores the spaces, line breaks and quotes that mail programs add. Its errors do not
// repeat the text.
func ParseCode(text string) (c Code, err error) {
	text, found := strings.CutPrefix(texts.Remove(text, func(r rune) bool {
		return unicode.In(r, unicode.White_Space, unicode.Quotation_Mark, unicode.Cf) || r == '`'
	}), codePrefix)
	if !found {
		return c, fmt.Errorf("this is not the code of a site, which begins with %s: printq site add prints one", codePrefix)
	}
	b, err := base64.RawURLEncoding.DecodeString(text)
	end := len(b) - crc32.Size
	if err != nil || len(text) > maxCode || end <= fixedLength || crc32.ChecksumIEEE(b[:end]) != binary.BigEndian.Uint32(b[end:]) {
		return c, errDamagedCode
	}
	words := strings.Split(string(b[fixedLength:end]), " ")
	if len(words) < 2 || !isWord(words[0]) || slices.ContainsFunc(words[1:], func(a string) bool { return CheckAddress(a) != nil }) {
		return c, errDamagedCode
	}
	return Code{Site: words[0], Secret: [32]byte(b[1:]), Authority: [32]byte(b[33:]), Addresses: words[1:], Follow: b[0]&followFlag != 0}, nil
}

// isWord reports whether a text is printable ASCII without spaces, and not empty.
func isWord(text string) bool {
	return text != "" && !strings.ContainsFunc(text, func(r rune) bool { return r <= ' ' || r > '~' })
}

// CheckAddress returns an error unless agents can dial the address: HOST:PORT, which means https, or an http or https URL.
func CheckAddress(address string) error {
	u, err := urlOf(address, 0)
	if err == nil {
		_, _, err = uri.ParseAddress(u.Host)
	}
	return err
}

// urlOf returns where to ask for a member at an address. Member 0 is whichever answers.
func urlOf(address string, member uint64) (*url.URL, error) {
	text, bare := address, !strings.Contains(address, "://")
	if bare {
		text = "https://" + address
	}
	u, err := url.Parse(text)
	if err != nil || len(address) > maxAddress || !isWord(address) || strings.ContainsAny(address, "@?#") ||
		u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" || bare && u.Port() == "" || !isPort(u.Port()) {
		return nil, fmt.Errorf("an address must be HOST:PORT or https://HOST[:PORT], got %.80q", address)
	}
	u = u.JoinPath(Path)
	u.RawQuery = "member=" + strconv.FormatUint(member, 10)
	return u, nil
}

func isPort(text string) bool {
	n, err := strconv.ParseUint(text, 10, 16)
	return text == "" || err == nil && n > 0
}
