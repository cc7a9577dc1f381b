package node

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"time"

	"printq/internal/wait"
	"printq/node/authority"
)

// authorityFile holds the cluster's certificate authority with its private key. It is on the members and in
// encrypted backups, but in no log or snapshot. The member that forms the cluster makes it, and the others ask for it.
const authorityFile = "authority.pem"

// nextAuthorityFile holds an authority that this member has made to replace the other one, until the log names it.
const nextAuthorityFile = "authority-next.pem"

// makeAuthority makes the authority if this member forms the cluster.
func (d *dir) makeAuthority(m *manifest) error {
	_, err := os.Stat(d.file(authorityFile))
	if founder := slices.Min(slices.Collect(maps.Keys(m.Birth.Members))); m.Member != founder || !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	a, err := authority.New(m.Cluster)
	if err != nil {
		return err
	}
	return d.writeAuthority(authorityFile, a)
}

func (d *dir) writeAuthority(file string, a *authority.Authority) error {
	text, err := a.Encode()
	if err != nil {
		return err
	}
	return d.replace(file, text)
}

func (d *dir) readAuthority(file string) (*authority.Authority, error) {
	text, err := os.ReadFile(d.file(file))
	if err != nil {
		return nil, err
	}
	return authority.Parse(text)
}

// Authority returns the authority that signs members' certificates for clients. A new member waits until it has it from
// another one, or until ctx ends.
func (n *Node) Authority(ctx context.Context) (*authority.Authority, error) {
	for {
		changed := n.authorityChanged.wait()
		if a := n.authority.Load(); a != nil {
			return a, nil
		}
		select {
		case <-changed:
		case <-n.ended:
			return nil, ErrStopping
		case <-ctx.Done():
			return nil, fmt.Errorf("wait for the cluster's certificate authority: %w", ctx.Err())
		}
	}
}

// PrepareAuthority makes another authority and returns its hash. It replaces the current one when the log names it
// (RenewAuthority).
func (n *Node) PrepareAuthority() (hash [sha256.Size]byte, err error) {
	if !wait.Closed(n.started) {
		return hash, fmt.Errorf("%w: this member is starting", ErrNoQuorum)
	}
	n.mu.Lock()
	cluster := n.manifest.Cluster
	n.mu.Unlock()
	a, err := authority.New(cluster)
	if err != nil {
		return hash, err
	}
	return a.Hash(), n.dir.writeAuthority(nextAuthorityFile, a)
}

// keepAuthority finds the current authority, and the next one when the log names it.
func (n *Node) keepAuthority(ctx context.Context) {
	if _, err := n.dir.readAuthority(authorityFile); err != nil && !errors.Is(err, fs.ErrNotExist) {
		n.logger.Warn("asking the other members for the certificate authority, because this one's cannot be read", "error", err)
	}
	wait.NowAndEvery(ctx, time.Second, func() {
		if a := n.authority.Load(); a != nil && n.isCurrent(a) {
			return
		}
		if a, err := n.findAuthority(ctx); err == nil {
			n.authority.Store(a)
			n.authorityChanged.broadcast()
		}
	})
}

// isCurrent reports whether an authority is the one that the log names, if it names any.
func (n *Node) isCurrent(a *authority.Authority) bool {
	named, hash := n.Access().Authority(), a.Hash()
	return len(named) == 0 || bytes.Equal(named, hash[:])
}

// findAuthority looks for the current authority on this member's disk, and then at the other members.
func (n *Node) findAuthority(ctx context.Context) (*authority.Authority, error) {
	if a, err := n.dir.readAuthority(authorityFile); err == nil && n.isCurrent(a) {
		return a, nil
	}
	if a, err := n.dir.readAuthority(nextAuthorityFile); err == nil && n.isCurrent(a) {
		return a, n.dir.writeAuthority(authorityFile, a)
	}
	return n.fetchAuthority(ctx)
}

// fetchAuthority gets the authority from another member and writes it to the data directory.
func (n *Node) fetchAuthority(ctx context.Context) (*authority.Authority, error) {
	others, err := n.others()
	if err != nil {
		return nil, err
	}
	for _, id := range others {
		a, errMember := n.fetchAuthorityFrom(ctx, id)
		if errMember == nil {
			n.logger.Info("received the cluster's certificate authority", "from", id)
			return a, n.dir.writeAuthority(authorityFile, a)
		}
		err = errors.Join(err, errMember)
	}
	return nil, errors.Join(errors.New("no member has the cluster's certificate authority"), err)
}

func (n *Node) fetchAuthorityFrom(ctx context.Context, id uint64) (*authority.Authority, error) {
	const limit = 64 << 10
	text, err := n.fetch(ctx, id, []byte{streamAuthority}, limit)
	if err != nil {
		return nil, err
	}
	a, err := authority.Parse(text)
	if err == nil && !n.isCurrent(a) {
		err = fmt.Errorf("member %d still has an older certificate authority", id)
	}
	return a, err
}

// serveAuthority gives the authority to another member.
func (n *Node) serveAuthority(w io.Writer) error {
	a := n.authority.Load()
	if a == nil {
		return fmt.Errorf("member %d has no certificate authority", n.cfg.ID)
	}
	text, err := a.Encode()
	if err != nil {
		return err
	}
	_, err = w.Write(text)
	return err
}
