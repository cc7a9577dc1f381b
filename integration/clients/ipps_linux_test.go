package clients

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/integration/internal/harness"
)

// TestIPPS prints with CUPS over ipps, also after the member has a new certificate.
func TestIPPS(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	m := c.Members[0]
	c.Printer(ctx, "office", "")
	s := startCUPS(ctx, t, c.Launcher)
	uri := "ipps://" + m.Addr + "/ipp/print/office"
	s.do(ctx, "lpadmin", "-p", "raw", "-E", "-v", uri)
	// The same document twice. Each answer was read, so the second one is not a repetition.
	for i, name := range []string{"a.txt", "a.txt", "b.txt"} {
		if i == 2 {
			c.Kill(m)
			c.Start(m)
			c.Ready(ctx, m)
		}
		s.do(ctx, "lp", "-d", "raw", "-o", "raw", "-t", name, s.file(name, name+"\n\ftwo\n"))
		harness.Until(ctx, t, "CUPS has sent the job", func() bool { return s.idle(ctx) })
		harness.Until(ctx, t, "the job is completed", func() bool {
			jobs := jobsOf(ctx, c, "office")
			return len(jobs) == i+1 && jobs[0].State == "completed"
		})
	}

	for attribute, want := range map[string]string{"uri-security-supported": "tls", "printer-uri-supported": uri} {
		if told := ippsAsk(ctx, t, m, attribute); told != want {
			t.Errorf("%s: %s, want %s", attribute, told, want)
		}
	}
}

// trusting returns a client that trusts the cluster's authority and nobody else.
func trusting(ctx context.Context, t *testing.T, m *harness.Member) *http.Client {
	t.Helper()
	_, certificate, err := m.Try(ctx, m.Addr, &harness.Request{Method: http.MethodGet, Path: "/ca.pem"})
	roots := x509.NewCertPool()
	if err != nil || !roots.AppendCertsFromPEM(certificate) {
		t.Fatalf("%s, %v", certificate, err)
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}
	t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport}
}

// ippsAsk returns an attribute of a printer, asked for over ipps.
func ippsAsk(ctx context.Context, t *testing.T, m *harness.Member, attribute string) string {
	t.Helper()
	raw := ippMessage(goipp.OpGetPrinterAttributes, "office", goipp.MakeAttr("requested-attributes", goipp.TagKeyword, goipp.String(attribute)))
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+m.Addr+"/ipp/print/office", strings.NewReader(string(raw)))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", goipp.ContentType)
	resp, err := trusting(ctx, t, m).Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	var answer goipp.Message
	if err := answer.DecodeBytes(body); err != nil || len(answer.Printer) != 1 {
		t.Fatalf("%v, %v", answer.Printer, err)
	}
	return answer.Printer[0].Values.String()
}
