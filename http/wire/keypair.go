package wire

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"printq/internal/expiry"
	"printq/internal/texts"
	"printq/internal/wait"
)

// reloadInterval is how often the files of a certificate are checked for a new one.
const reloadInterval = 10 * time.Second

// A KeyPair is a certificate and its key in two files, which may be replaced at any time.
type KeyPair struct {
	certFile, keyFile string
	logger            *slog.Logger
	current           atomic.Pointer[tls.Certificate]
	// The files as they were when they were last read. Only Watch uses them once OpenKeyPair has returned.
	read [2]fs.FileInfo
}

// OpenKeyPair reads the files. Both must exist and belong together.
func OpenKeyPair(certFile, keyFile string, logger *slog.Logger) (*KeyPair, error) {
	p := &KeyPair{certFile: certFile, keyFile: keyFile, logger: logger}
	_, err := p.refresh()
	return p, err
}

func (p *KeyPair) Get(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	return p.current.Load(), nil
}

func (p *KeyPair) Watch(ctx context.Context) { wait.NowAndEvery(ctx, reloadInterval, p.reload) }

// reload logs each change once. A pair that cannot be used is ignored: while both files are being replaced, they do not
// match for a moment.
func (p *KeyPair) reload() {
	switch changed, err := p.refresh(); {
	case changed && err != nil:
		p.logger.Warn("the new certificate cannot be used: clients still get the old one", "cert", p.certFile, "key", p.keyFile, "error", err)
	case changed:
		p.logger.Info("the certificate was renewed", "cert", p.certFile, "until", p.current.Load().Leaf.NotAfter)
	}
}

// refresh reads the files if they changed. It looks at their times before it reads them, so that a change in between is
// seen by the next call.
func (p *KeyPair) refresh() (changed bool, err error) {
	var now [2]fs.FileInfo
	for i, name := range []string{p.certFile, p.keyFile} {
		info, errFile := os.Stat(name)
		now[i], err = info, errors.Join(err, errFile)
	}
	if sameFile(now[0], p.read[0]) && sameFile(now[1], p.read[1]) {
		return false, err
	}
	p.read = now
	if err != nil {
		return true, err
	}
	c, err := LoadKeyPair(p.certFile, p.keyFile)
	if err == nil {
		p.current.Store(&c)
	}
	return true, err
}

// LoadKeyPair is tls.LoadX509KeyPair for files that any editor may have saved.
func LoadKeyPair(certFile, keyFile string) (tls.Certificate, error) {
	cert, errCert := texts.ReadFile(certFile)
	key, errKey := texts.ReadFile(keyFile)
	if err := cmp.Or(errCert, errKey); err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(cert, key)
}

// sameFile reports whether a file was neither replaced nor written to. A nil FileInfo is a file that does not exist.
func sameFile(a, b fs.FileInfo) bool {
	if a == nil || b == nil {
		return a == nil && b == nil
	}
	return os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

func (p *KeyPair) Expiring() []expiry.Item {
	return []expiry.Item{expiry.OfChain(expiry.Member, p.certFile, chainOf(p.current.Load()))}
}
