package access

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

// codeSessionID returns the id of the session that a browser gets for a sign-in code. Only a browser that knows the nonce can get the
// same session again.
func codeSessionID(code, nonce string) []byte {
	sum := sha256.Sum256([]byte(code + " " + nonce))
	return sum[:queue.SessionIDSize]
}

// codeSession returns the session that a used code was exchanged for.
func codeSession(token *queue.AccessToken, record *queuepb.SignInCode) session {
	return session{
		token: [sha256.Size]byte(token.Sha256), fromCode: true, id: [queue.SessionIDSize]byte(record.Session), began: record.Used,
		ends: time.Unix(0, queue.CodeSessionEnd(token, record, record.Used)).Truncate(time.Second),
	}
}

// CheckCode returns the records of a sign-in code and of its token, if the browser with this nonce could use the code now. It writes
// nothing to the replicated log.
func (g *Gate) CheckCode(ctx context.Context, c *Caller, code, nonce string) (*queue.AccessToken, *queuepb.SignInCode, error) {
	hash := sha256.Sum256([]byte(code))
	if _, known := g.node.Access().SignInCode(hash); known == nil { // so wrong codes cannot keep a right code out
		if _, wait := g.wrongCodes.take(fmt.Sprintf("%x", hash), c.Addr); wait > 0 {
			return nil, nil, g.failed(c, throttled("codes", wait))
		}
	}
	if err := g.catchUp(ctx); err != nil {
		return nil, nil, fmt.Errorf("look up the sign-in code: %w", err)
	}
	token, record := g.node.Access().SignInCode(hash)
	err := queue.CheckSignInCode(token, record, codeSessionID(code, nonce), time.Now().UnixNano())
	if err == nil && record.Used != 0 {
		if s := codeSession(token, record); g.node.Access().SignedOut(token.Name, s.record()) || !time.Now().Before(s.ends) {
			err = &queue.Refusal{Code: "code-used"}
		}
	}
	return token, record, g.codeRefused(c, err)
}

// codeRefused turns the queue's refusal of a code into a failed sign-in. It returns other errors unchanged.
func (g *Gate) codeRefused(c *Caller, err error) error {
	if r, ok := errors.AsType[*queue.Refusal](err); ok && errors.Is(r, queue.ErrNoToken) {
		refused := refuseAs(r.Code, ErrSignIn, "%v", r)
		if c.has(queue.RoleAdmin, "") { // an administrator's console asks until its code has been used
			return refused
		}
		return g.failed(c, refused)
	}
	return err
}

// SignInWithCode uses a sign-in code up, and gives a stranger the session for that code. A repeated call with the same nonce gives the
// same session, unless that session has been signed out.
func (g *Gate) SignInWithCode(ctx context.Context, c *Caller, code, nonce string) error {
	token, record, err := g.CheckCode(ctx, c, code, nonce)
	if err == nil && record.Used == 0 {
		use := &queuepb.UseSignInCode{Token: token.Id, Sha256: record.Sha256, Session: codeSessionID(code, nonce)}
		cmd := &queuepb.Command{By: token.Name, Via: uint32(c.Via), From: c.Addr.AsSlice(), Body: &queuepb.Command_UseSignInCode{UseSignInCode: use}}
		if err := g.propose(ctx, cmd); err != nil {
			return g.codeRefused(c, err)
		}
		token, record, err = g.CheckCode(ctx, c, code, nonce)
	}
	if err != nil {
		return err
	}
	c.rules = g.node.Access()
	c.Name = token.Name
	c.setRoles(token.Roles)
	c.session = codeSession(token, record)
	return nil
}
