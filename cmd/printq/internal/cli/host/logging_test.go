package host

import (
	"bytes"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"printq/http/access"
)

func TestJSONLog(t *testing.T) {
	var out bytes.Buffer
	f := &loggingFlags{level: "info", format: "json"}
	logger, err := f.logger(&out)
	if err != nil {
		t.Fatal(err)
	}
	logger.Info("m", "on", &net.TCPAddr{IP: net.IPv6loopback, Port: 1}, "after", time.Second, "error", errors.New("e"), "n", 1)
	if want := `"msg":"m","on":"[::1]:1","after":"1s","error":"e","n":1}`; !strings.Contains(out.String(), want) {
		t.Error(&out)
	}
}

func TestLogHasNoTokens(t *testing.T) {
	token := access.NewToken().String()
	for _, format := range []string{"text", "json"} {
		var out bytes.Buffer
		logger, err := (&loggingFlags{level: "info", format: format}).logger(&out)
		if err != nil {
			t.Fatal(err)
		}
		logger.With("printer", token).Warn("cannot take a job", "error", errors.New("no printer "+token))
		if strings.Contains(out.String(), token) || strings.Count(out.String(), "[token:") != 2 {
			t.Error(&out)
		}
	}
}
