package node

import (
	"bytes"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"printq/queue"
)

// formerTokens has the records of the last tokens with an expiry that the queue has deleted, in that order. It is no part of the
// queue's state, and only gives a name to a client that is refused.
const (
	formerTokens    queue.Bucket = "former-tokens"
	maxFormerTokens uint64       = 1000
)

// keepFormerToken takes the record of a token that is about to be deleted.
func keepFormerToken(tx *bbolt.Tx, record []byte) error {
	if t := new(queue.AccessToken); proto.Unmarshal(record, t) != nil || t.Expires == 0 {
		return nil
	}
	b, err := tx.CreateBucketIfNotExists([]byte(formerTokens))
	if err != nil {
		return err
	}
	number, err := b.NextSequence()
	if err == nil && number > maxFormerTokens {
		err = b.Delete(lineKey(number - maxFormerTokens))
	}
	if err != nil {
		return err
	}
	return b.Put(lineKey(number), bytes.Clone(record))
}

// FormerToken returns what this member remembers of a token that [Node.Access] no longer has, or nil. It grants nothing.
func (n *Node) FormerToken(sha256 [32]byte) (token *queue.AccessToken) {
	store := n.currentStore()
	if store == nil {
		return nil
	}
	for _, bucket := range []queue.Bucket{queue.AccessTokens, formerTokens} { // the store may be a batch behind
		_ = store.Each(bucket, func(_, record []byte) error {
			if bytes.Contains(record, sha256[:]) {
				token = new(queue.AccessToken)
				return proto.Unmarshal(record, token)
			}
			return nil
		})
	}
	return token
}
