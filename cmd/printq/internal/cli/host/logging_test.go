package host

import (
	"bytes"
	"errors"
	"net"
	"strings"
	"testing"
	"time"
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
