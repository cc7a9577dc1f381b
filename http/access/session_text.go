package access

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"strings"
	"time"

	"printq/queue"
)

// The text of a session is a prefix, and in base32:
//
//	token | ends | until | extension | seal              after sessionPrefix
//	epoch | person | ends | until | extension | seal     after personPrefix
//
// The extension is idleEnds | began | id. Numbers and times have 8 bytes. A session that began before release 0.9 lacks it,
// and stays valid until it ends.
const (
	sessionPrefix = "pqs1_"
	personPrefix  = "pqp1_"

	timesSize     = 16
	extensionSize = 16 + queue.SessionIDSize
)

// A layout is one of the forms of the text.
type layout struct {
	prefix   string
	extended bool
	fromCode bool // only the key tells this layout from the extended layout
}

// purposes names the key for each layout, so that one cannot pass for another.
var purposes = map[layout]string{
	{sessionPrefix, false, false}: "printq browser session 1", {personPrefix, false, false}: "printq person session 1",
	{sessionPrefix, true, false}: "printq browser session 2", {personPrefix, true, false}: "printq person session 2",
	{sessionPrefix, true, true}: "printq code session 1",
}

var errNoSession = refuse(ErrSignIn, "this is not a session of a browser: sign in again")

func isSession(text string) bool {
	return strings.HasPrefix(text, sessionPrefix) || strings.HasPrefix(text, personPrefix)
}

// head returns the prefix of a session, and its data up to until.
func (s *session) head() (prefix string, data []byte) {
	prefix, data = sessionPrefix, s.token[:]
	if s.person != "" {
		prefix, data = personPrefix, append(binary.BigEndian.AppendUint64(nil, s.epoch), s.person...)
	}
	return prefix, appendTime(data, s.ends)
}

// derivedID returns the id of a session without the extension. Its cookie and all its passes have the same head.
func (s *session) derivedID() [queue.SessionIDSize]byte {
	_, data := s.head()
	sum := sha256.Sum256(data)
	return [queue.SessionIDSize]byte(sum[:])
}

// seal returns the text of a session.
func (g *Gate) seal(ctx context.Context, s session) (string, error) {
	prefix, data := s.head()
	data = appendTime(data, s.until)
	data = append(binary.BigEndian.AppendUint64(appendTime(data, s.idleEnds), uint64(s.began)), s.id[:]...)
	mac, err := g.mac(ctx, layout{prefix, true, s.fromCode}, data)
	return prefix + encoding.EncodeToString(append(data, mac...)), err
}

func (g *Gate) mac(ctx context.Context, l layout, data []byte) ([]byte, error) {
	key, err := g.Secret(ctx, purposes[l])
	if err != nil {
		return nil, err
	}
	mac := hmac.New(sha256.New, key)
	mac.Write(data)
	return mac.Sum(nil), nil
}

// unseal reverses seal. The session may be over.
func (g *Gate) unseal(ctx context.Context, text string) (session, error) {
	if !isSession(text) {
		return session{}, errNoSession
	}
	prefix := text[:len(sessionPrefix)]
	sealed, _, _ := strings.Cut(text[len(prefix):], "_")
	data, err := encoding.DecodeString(sealed)
	size := len(data) - sha256.Size
	if err != nil || size < 8+timesSize || prefix == sessionPrefix && size != sha256.Size+timesSize && size != sha256.Size+timesSize+extensionSize {
		return session{}, errNoSession
	}
	for _, l := range [...]layout{{prefix, true, false}, {prefix, false, false}, {prefix, true, true}} {
		if purposes[l] == "" {
			continue
		}
		want, err := g.mac(ctx, l, data[:size])
		if err != nil {
			return session{}, err
		}
		if hmac.Equal(data[size:], want) {
			return l.decode(data[:size]), nil
		}
	}
	return session{}, errSessionEnded
}

// decode reads data that a member has sealed.
func (l layout) decode(data []byte) (s session) {
	s.fromCode = l.fromCode
	if l.extended {
		x := data[len(data)-extensionSize:]
		s.idleEnds = readTime(x)
		s.began = int64(binary.BigEndian.Uint64(x[8:]))
		s.id = [queue.SessionIDSize]byte(x[16:])
		data = data[:len(data)-extensionSize]
	}
	times := len(data) - timesSize
	s.ends, s.until = readTime(data[times:]), readTime(data[times+8:])
	if l.prefix == personPrefix {
		s.epoch, s.person = binary.BigEndian.Uint64(data), string(data[8:times])
	} else {
		s.token = [sha256.Size]byte(data)
	}
	if !l.extended {
		s.id = s.derivedID()
	}
	return s
}

// appendTime writes a time in Unix seconds. The zero time survives that.
func appendTime(b []byte, t time.Time) []byte {
	return binary.BigEndian.AppendUint64(b, uint64(t.Unix()))
}

func readTime(b []byte) time.Time { return time.Unix(int64(binary.BigEndian.Uint64(b)), 0).UTC() }
