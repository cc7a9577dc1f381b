package peer

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"slices"
)

// Before there is a cluster no member knows another one's key. Whoever probes, and whoever answers, therefore proves
// that it knows the cluster's secret:
//
//	 0  32  a value that TLS derives on both sides of this connection, and on no other
//	32  32  the key that the dialing side has shown
//	64  32  the key that the accepting side has shown
//	96  32  HMAC-SHA-256 of "dial" or "accept", for the side that proves, and of the above. Its key is the secret
//
// Something in between that ends TLS on both sides sees the proof but cannot use it: the first three fields are not
// those of its other connection. It learns nothing about the secret, which is too long to be guessed.
const proofSize = 128

// An errRefusal is why members do not talk to each other, for an administrator. It reads the same on both sides.
type errRefusal string

func (e errRefusal) Error() string   { return string(e) }
func (e errRefusal) Refusal() string { return string(e) }

// An errRemoved is the refusal for a member that was removed from the cluster. It must not come back.
type errRemoved string

func (e errRemoved) Error() string   { return string(e) }
func (e errRemoved) Refusal() string { return string(e) }

const (
	errSecret errRefusal = "the two members have different secrets: start all members with the same --secret-file"
	errRelay  errRefusal = "something between the two members reads their connection: let them connect without a proxy that ends TLS"
)

// prove returns this side's proof.
func (c *secureConn) prove(secret string) ([]byte, error) {
	seen, err := c.seen()
	if err != nil {
		return nil, err
	}
	return append(seen, sign(secret, c.dialed, seen)...), nil
}

// check checks the other side's proof.
func (c *secureConn) check(secret string, proof []byte) error {
	seen, err := c.seen()
	switch {
	case err != nil:
		return err
	case len(proof) != proofSize || !hmac.Equal(proof[len(seen):], sign(secret, !c.dialed, proof[:len(seen)])):
		return errSecret
	case !bytes.Equal(proof[:len(seen)], seen):
		return errRelay
	}
	return nil
}

// seen returns what both sides of this connection have seen, and nobody else.
func (c *secureConn) seen() ([]byte, error) {
	state := c.ConnectionState()
	exported, err := state.ExportKeyingMaterial("EXPORTER-printq-secret", nil, sha256.Size)
	if err != nil {
		return nil, fmt.Errorf("prove the cluster's secret: %w", err)
	}
	return slices.Concat(exported, c.dialer, c.accepter), nil
}

func sign(secret string, dialed bool, seen []byte) []byte {
	h := hmac.New(sha256.New, []byte(secret))
	if dialed {
		h.Write([]byte("dial"))
	} else {
		h.Write([]byte("accept"))
	}
	h.Write(seen)
	return h.Sum(nil)
}
