package notify

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"unicode"
)

// explain turns an error of the network into a text for the replicated state: short, and the same for each attempt, so
// without local ports. Any other error is replaced by otherwise.
func explain(err error, otherwise string) error {
	var (
		name        *net.DNSError
		certificate *tls.CertificateVerificationError
		operation   *net.OpError
	)
	text := otherwise
	switch {
	case errors.As(err, &name):
		text = "the name " + name.Name + " cannot be resolved"
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded):
		text = "no answer in time"
	case errors.As(err, &certificate):
		text, _, _ = strings.Cut(certificate.Err.Error(), ": current time")
	case errors.As(err, &operation):
		text = operation.Err.Error()
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		text = "the connection was closed without an answer"
	}
	return errors.New(plain(text, 300))
}

// plain returns at most limit characters of a text, on one line and without control characters.
func plain(text string, limit int) string {
	runes := []rune(text)
	if len(runes) > limit {
		runes = append(runes[:limit-1], '…')
	}
	for i, r := range runes {
		if !unicode.IsGraphic(r) {
			runes[i] = ' '
		}
	}
	return string(runes)
}
