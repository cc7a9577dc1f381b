package node

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"

	"printq/node/consensus"
	"printq/queue"
)

// An Identity is what a data directory says about its member.
type Identity struct {
	Member uint64 // 0: the directory is empty
	// Where the member has listened since it joined a running cluster. Empty: it was there when the cluster was formed.
	HTTP, Peer string
	// Restored reports that Restore or Recover has written the directory.
	Restored bool
	// Unconverted reports that da0f913 has written the directory. Its member has no key that the others know.
	Unconverted bool
}

// Identify reads whose a data directory is. The directory need not exist. ErrRemoved: its member was removed.
// ErrRolledBack: it was refused for that.
func Identify(path string) (Identity, error) {
	m, err := (&dir{path: path}).anyManifest()
	if errors.Is(err, fs.ErrNotExist) {
		return Identity{}, nil
	}
	if err != nil {
		return Identity{}, err
	}
	return Identity{Member: m.Member, HTTP: m.HTTP, Peer: m.Peer, Restored: m.Succeeds != "", Unconverted: m.Birth.Nonces != nil}, m.checkRemoved()
}

// A Welcome is what a running cluster tells a new member.
type Welcome struct {
	Member  uint64 // its id
	Cluster string
	Members []*queue.Member // all members, itself included
}

// Join writes the first state of a member that joins a running cluster at these addresses, and returns its id. The
// function ask shows the member's public key to the cluster. After a crash Join can be called again: the key is the same,
// and so is the cluster's answer to it.
func Join(path, http, peer string, ask func(key ed25519.PublicKey) (*Welcome, error)) (id uint64, err error) {
	d, err := openDir(path)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	if known, err := Identify(path); err != nil || known.Member != 0 {
		return known.Member, err
	}
	key, err := d.loadKey(true)
	if err != nil {
		return 0, err
	}
	w, err := ask(key.Public().(ed25519.PublicKey))
	if err != nil {
		return 0, err
	}
	m := &manifest{Format: manifestFormat, Cluster: w.Cluster, Member: w.Member, HTTP: http, Peer: peer}
	if err := writeFirstState(d, m, consensus.JoiningBatch(w.Cluster, w.Member, w.Members)); err != nil {
		return 0, fmt.Errorf("write first state: %w", err)
	}
	return w.Member, nil
}
