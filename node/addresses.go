package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"printq/internal/disk/boltfile"
	"printq/queue"
)

const addressesFile = "ADDRESSES"

// Addresses say where a member listens for clients and for members, and what it tells others instead, if anything.
type Addresses struct {
	HTTP          string `json:"http"`
	Peer          string `json:"peer"`
	AdvertiseHTTP string `json:"advertise_http,omitempty"`
	AdvertisePeer string `json:"advertise_peer,omitempty"`
}

// Remember stores this member's addresses for [Remembered]. It may be called once [Node.Started] is closed.
func (n *Node) Remember(a Addresses) error {
	if old, err := Remembered(n.cfg.Dir); err == nil && old == a {
		return nil
	}
	return n.dir.writeJSON(addressesFile, a)
}

// Remembered returns what was last given to [Node.Remember] for a data directory, or nothing.
func Remembered(path string) (a Addresses, err error) {
	file := (&dir{path: path}).file(addressesFile)
	b, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return a, nil
	}
	if err == nil {
		err = json.Unmarshal(b, &a)
	}
	if err != nil {
		return Addresses{}, fmt.Errorf("read %s: %w: delete it, and start with --http and --peer", file, err)
	}
	return a, nil
}

// Announced returns the addresses that the state in a data directory lists for its member, and its address in the list
// that the cluster was formed with. It serves for directories without [Remembered] addresses. What cannot be read is empty:
// Run reports the cause.
func Announced(path string) (http, peer, founded string) {
	d := &dir{path: path}
	m, err := d.anyManifest()
	if err != nil {
		return "", "", ""
	}
	founded = m.Birth.Members[m.Member]
	db, err := boltfile.Open(d.state(m.Generation), bbolt.Options{ReadOnly: true, Timeout: time.Second})
	if err != nil {
		return "", "", founded
	}
	defer db.Close()
	_ = (&boltStore{db: db}).Each(queue.Members, func(_, value []byte) error {
		if record := new(queue.Member); proto.Unmarshal(value, record) == nil && record.GetId() == m.Member {
			http, peer = record.GetHttp(), record.GetPeer()
		}
		return nil
	})
	return http, peer, founded
}
