package queue

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"time"

	"printq/queue/queuepb"
)

// A sign-in code gives one browser a long session as an access token. The token's record holds the hashes of its codes, so the codes
// end with the token. A used code remembers its session, so that the same browser can retry if the response was lost.

const (
	// SignInCodeTime is how long a sign-in code can be used, and how long its browser can then retry.
	SignInCodeTime = 5 * time.Minute
	// maxCodeSession is the longest session that a sign-in code can give.
	maxCodeSession = 90 * 24 * time.Hour

	// maxSignInCodes is how many codes a token keeps. A further code replaces the oldest code.
	maxSignInCodes = 16
)

// SignInCode returns the sign-in code with this hash and its token, or nil. The code may be used or expired. The caller must not modify
// the results.
func (a *Access) SignInCode(sha256 [32]byte) (*AccessToken, *queuepb.SignInCode) {
	for _, token := range a.tokens {
		if code := findCode(token, sha256[:]); code != nil {
			return token, code
		}
	}
	return nil, nil
}

func findCode(token *AccessToken, hash []byte) *queuepb.SignInCode {
	for _, code := range token.Codes {
		if bytes.Equal(code.Sha256, hash) {
			return code
		}
	}
	return nil
}

// CheckSignInCode returns the [Refusal] for exchanging a code for a session at a time, or nil. The code may be nil.
func CheckSignInCode(token *AccessToken, code *queuepb.SignInCode, session []byte, at int64) error {
	switch {
	case code == nil:
		return refuse("code-unknown")
	case code.Used != 0 && !bytes.Equal(code.Session, session):
		return refuse("code-used")
	case code.Expires <= at, token.Expires != 0 && token.Expires <= at:
		return refuse("code-expired")
	}
	return nil
}

// CodeSessionEnd returns when the session of a code ends if the code is used at a time. No session outlasts its token.
func CodeSessionEnd(token *AccessToken, code *queuepb.SignInCode, used int64) int64 {
	if token.Expires != 0 {
		return min(used+code.Lasts, token.Expires)
	}
	return used + code.Lasts
}

func (t *transition) addSignInCode(m *queuepb.AddSignInCode) error {
	a, err := t.findToken(m.Token)
	switch {
	case err != nil:
		return err
	case a.Expires != 0 && a.Expires <= t.time: // the token is about to be deleted
		return refuse("no-token", m.Token)
	case len(m.Sha256) != sha256.Size:
		return refuse("sha256", sha256.Size, len(m.Sha256))
	case m.Lasts < int64(time.Minute) || m.Lasts > int64(maxCodeSession):
		return refuse("code-lasts")
	}
	code := &queuepb.SignInCode{Sha256: bytes.Clone(m.Sha256), Lasts: m.Lasts, Expires: t.time + int64(SignInCodeTime)}
	a.Codes = append(a.Codes[max(0, len(a.Codes)+1-maxSignInCodes):], code)
	t.tokenChanged(a)
	t.beginCodeLine("sign-in-code-added", a, code)
	t.num("seconds", uint64((CodeSessionEnd(&a.AccessToken, code, t.time)-t.time)/int64(time.Second)))
	t.cause(m.Cause)
	t.end()
	return nil
}

func (t *transition) useSignInCode(m *queuepb.UseSignInCode) error {
	a := t.accessTokens[m.Token]
	if a == nil || len(m.Session) != SessionIDSize {
		return refuse("code-unknown")
	}
	code := findCode(&a.AccessToken, m.Sha256)
	if err := CheckSignInCode(&a.AccessToken, code, m.Session, t.time); err != nil || code.Used != 0 {
		return err
	}
	code.Session = bytes.Clone(m.Session)
	code.Used = t.time
	code.Expires = t.time + int64(SignInCodeTime)
	t.tokenChanged(a)
	t.beginCodeLine("sign-in-code-used", a, code)
	t.str("session", hex.EncodeToString(code.Session))
	t.str("ends", stamp(CodeSessionEnd(&a.AccessToken, code, t.time)))
	t.end()
	return nil
}

// beginCodeLine begins an audit log line about a code. The start of the code's hash links the use of the code to its creation.
func (t *transition) beginCodeLine(kind string, a *accessToken, code *queuepb.SignInCode) {
	t.begin(kind, "", 0)
	t.num("id", a.Id)
	t.str("name", a.Name)
	t.str("code_id", hex.EncodeToString(code.Sha256[:4]))
}

// dropSignInCodes discards all codes in a restore, because the old cluster may have accepted them since the state was copied.
func (t *transition) dropSignInCodes() {
	for _, id := range slices.Sorted(maps.Keys(t.accessTokens)) {
		if a := t.accessTokens[id]; len(a.Codes) > 0 {
			a.Codes = nil
			t.tokenChanged(a)
		}
	}
}
