package call

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/makiuchi-d/gozxing/qrcode/decoder"
	"github.com/makiuchi-d/gozxing/qrcode/encoder"
)

// This file makes the QR codes that lead a phone to the console.

// The levels of error correction. A quarter of a code on paper may be smudged. A code on a screen is smaller instead.
const (
	QROnPaper  = decoder.ErrorCorrectionLevel_Q
	QROnScreen = decoder.ErrorCorrectionLevel_L
)

// QRModules returns the rows of the QR code for a link, without the quiet zone. 1 is dark, and 0 is light.
func QRModules(link string, level decoder.ErrorCorrectionLevel) (rows []string, err error) {
	code, failed := encoder.Encoder_encodeWithoutHint(link, level)
	if failed != nil {
		return nil, fmt.Errorf("encode a link as a QR code: %w", failed) // the link may be a secret
	}
	for _, row := range code.GetMatrix().GetArray() {
		var text strings.Builder
		for _, module := range row {
			text.WriteByte('0' + byte(module))
		}
		rows = append(rows, text.String())
	}
	return rows, nil
}

// maxServer is the length of https://, the longest host name and a port.
const maxServer = 8 + 253 + 6

// QRServer checks the address in a link, and returns it without a path.
func QRServer(text string) (string, error) {
	u, err := url.Parse(text)
	notASCII := func(r rune) bool { return r > '~' } // readers disagree about other bytes
	if err != nil || len(text) > maxServer || strings.ContainsFunc(text, notASCII) || u.Scheme != "https" && u.Scheme != "http" ||
		u.Hostname() == "" || !strings.EqualFold(strings.TrimSuffix(text, "/"), u.Scheme+"://"+u.Host) {
		return "", Invalid("server must be the address at which phones reach printq, such as https://print.example.org:8631, got %.80q", text)
	}
	return u.Scheme + "://" + u.Host, nil
}
