package nodetest

import (
	"context"
	"crypto/sha256"
	"sync"

	"printq/http/access"
	"printq/node/authority"
	"printq/queue"
)

// Open returns a gate that lets anybody do anything with a member.
func Open(n access.Node) *access.Gate {
	g, err := access.New(access.Options{Node: n, Insecure: true})
	if err != nil {
		panic(err)
	}
	return g
}

// Authority returns the certificate authority of all clusters of this package.
func (n *Node) Authority(context.Context) (*authority.Authority, error) { return newAuthority() }

// PrepareAuthority returns the hash of the same authority: it is never replaced.
func (n *Node) PrepareAuthority() (hash [sha256.Size]byte, err error) {
	a, err := newAuthority()
	if err != nil {
		return hash, err
	}
	return a.Hash(), nil
}

var newAuthority = sync.OnceValues(func() (*authority.Authority, error) { return authority.New("c0ffee") })

// FormerToken returns nil: the member forgets the tokens that the queue has dropped.
func (n *Node) FormerToken([32]byte) *queue.AccessToken { return nil }
