package directory

import (
	"crypto/x509"
	"fmt"
	"os"

	"printq/internal/texts"
)

// ReadRoots returns the certificate authorities in a file. For an empty path it returns nil, which stands for those of the system.
func ReadRoots(path string) (*x509.CertPool, error) {
	if path == "" {
		return nil, nil
	}
	saved, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	if cert, err := x509.ParseCertificate(saved); err == nil { // Windows exports DER by default
		pool.AddCert(cert)
	} else if !pool.AppendCertsFromPEM(texts.Saved(saved)) {
		return nil, fmt.Errorf("%s holds no certificate in PEM or DER", path)
	}
	return pool, nil
}
