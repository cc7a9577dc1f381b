package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"printq/internal/disk"
	"printq/queue"
)

// A data directory holds
//
//	LOCK           held while a process uses it
//	MANIFEST       whose it is, and which generation of state and log counts; replaced by one rename
//	ADDRESSES      where the member listened last
//	ERASED         when deleted documents were last erased, and where the log ended then
//	member.key     this member's private key, by which the others know it
//	PROMISES       what the other members have shown to be on their disks
//	authority.pem  the cluster's certificate authority, for clients
//	state-G.db     the queue's state and the head, of generation G
//	log-G/         the log of generation G
//	repair/        documents fetched from other members, because our own bytes of them are damaged
//
// A snapshot is staged as the next generation, synced, and becomes this member's state with the manifest's rename. What
// belongs to no generation that counts is removed at the next open.
type dir struct {
	path string
	lock *os.File
}

const manifestFormat = 1

// A manifest says whose directory it is. Birth is how the cluster was formed. It lists the members' keys, so a member that has
// lost its directory, and with it its key, is recognised and cannot vote a second time. A member
// that joined later has no birth record, but the addresses at which it listened then.
type manifest struct {
	Format     int    `json:"format"`
	Cluster    string `json:"cluster"`
	Member     uint64 `json:"member"`
	Generation uint64 `json:"generation"`
	Birth      birth  `json:"birth,omitzero"`
	Succeeds   string `json:"succeeds,omitempty"` // the cluster that this one was restored from, if this member was
	HTTP       string `json:"http,omitempty"`
	Peer       string `json:"peer,omitempty"`
	Removed    string `json:"removed,omitempty"` // why the others refuse this member for good; empty: they do not
	// Why this member is refused as rolled back, or is quarantined (R14); empty: it is not.
	RolledBack string `json:"rolled_back,omitempty"`
	Quarantine string `json:"quarantine,omitempty"`
}

func (m *manifest) checkRemoved() error {
	if m.RolledBack != "" {
		return errRolledBack(m.RolledBack)
	}
	if m.Removed == "" {
		return nil
	}
	return errRemoved(m.Removed)
}

type birth struct {
	Members map[uint64]string `json:"members"` // peer addresses
	Keys    map[uint64][]byte `json:"keys"`    // public keys
	// The cluster version of the first state: the newest that all founders knew. 0 means the first.
	Version uint32 `json:"version,omitempty"`
	// The log of da0f913 that the first state was converted from, if there was one.
	Converted legacyLog `json:"converted,omitzero"`
	// What da0f913 had in the place of keys. Its manifests have the same format number, and are recognised by this.
	Nonces map[uint64]string `json:"nonces,omitempty"`
}

// founders returns the members that formed the cluster, as its first state lists them.
func (b *birth) founders() (list []*queue.Member) {
	for _, id := range slices.Sorted(maps.Keys(b.Members)) {
		list = append(list, &queue.Member{Id: id, Peer: b.Members[id], Key: b.Keys[id]})
	}
	return list
}

// openDir makes the directory where it is missing, and takes its lock.
func openDir(path string) (*dir, error) {
	if err := os.MkdirAll(path, 0o700); err != nil {
		return nil, fmt.Errorf("make data directory: %w", err)
	}
	lock, err := os.OpenFile(filepath.Join(path, "LOCK"), os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, fmt.Errorf("open data directory: %w", err)
	}
	if err := lockFile(lock); err != nil {
		_ = lock.Close()
		return nil, fmt.Errorf("data directory %s is in use by another process: stop that one, or give --data another directory", path)
	}
	return &dir{path: path, lock: lock}, nil
}

func (d *dir) Close() error { return d.lock.Close() }

func (d *dir) file(name string) string { return filepath.Join(d.path, name) }

func (d *dir) state(generation uint64) string {
	return d.file(fmt.Sprintf("state-%d.db", generation))
}

func (d *dir) logs(generation uint64) string { return d.file(fmt.Sprintf("log-%d", generation)) }

// manifest reads the manifest. The error is fs.ErrNotExist if there is none, and errLegacy if it is one of da0f913.
func (d *dir) manifest() (*manifest, error) {
	m, err := d.anyManifest()
	if err == nil && m.Birth.Nonces != nil {
		return nil, fmt.Errorf("open data directory %s: %w", d.path, errLegacy)
	}
	return m, err
}

// anyManifest is like manifest, but also reads one of da0f913.
func (d *dir) anyManifest() (*manifest, error) {
	b, err := os.ReadFile(d.file("MANIFEST"))
	if err != nil {
		return nil, err
	}
	m := new(manifest)
	if err := json.Unmarshal(b, m); err != nil {
		return nil, fmt.Errorf("%s is damaged: %w", d.file("MANIFEST"), err)
	}
	if m.Format != manifestFormat {
		return nil, fmt.Errorf("%s has format %d, and this printq reads %d: use the printq that wrote it", d.file("MANIFEST"), m.Format, manifestFormat)
	}
	return m, nil
}

// writeManifest is the commit point of bootstrap and of a snapshot's installation.
func (d *dir) writeManifest(m *manifest) error { return d.writeJSON("MANIFEST", m) }

func (d *dir) writeJSON(name string, v any) error {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	return d.replace(name, append(b, '\n'))
}

// replace writes a file, which only the user can read, by one rename, synced before and after.
func (d *dir) replace(name string, content []byte) error {
	tmp := d.file(name + ".tmp")
	f, err := os.OpenFile(tmp, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(tmp, d.file(name)); err != nil {
		return err
	}
	return disk.SyncDir(d.path)
}

// sweep removes the files of generations that do not count.
func (d *dir) sweep(generation uint64) error {
	entries, err := os.ReadDir(d.path)
	if err != nil {
		return err
	}
	keep := map[string]bool{
		filepath.Base(d.state(generation)): true, filepath.Base(d.logs(generation)): true,
	}
	for _, e := range entries {
		name := e.Name()
		state, _ := filepath.Match("state-*.db*", name)
		logs, _ := filepath.Match("log-*", name)
		tmp, _ := filepath.Match("*.tmp", name)
		if (state || logs || tmp || name == "repair") && !keep[name] {
			if err := os.RemoveAll(d.file(name)); err != nil {
				return err
			}
		}
	}
	return nil
}

// remove deletes the files of one generation, if there are any.
func (d *dir) remove(generation uint64) error {
	return errors.Join(os.RemoveAll(d.state(generation)), os.RemoveAll(d.logs(generation)))
}
