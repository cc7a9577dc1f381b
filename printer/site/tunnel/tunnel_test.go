package tunnel

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/coder/websocket"

	"printq/node/authority"
)

var sampleTime = time.Date(2001, 1, 1, 0, 0, 0, 0, time.UTC)

var sample = NewCode("shop-17", [32]byte{1}, []string{"print.example.com:8631", "https://[2001:db8::1]/printq"}, true)

func TestCodeSurvivesMail(t *testing.T) {
	text := sample.String()
	for _, typed := range []string{text, " " + text + "\r\n", `"` + text + `"`, "\ufeff„" + text[:40] + "\n  " + text[40:] + "“\u00a0"} {
		if got, err := ParseCode(typed); err != nil || !reflect.DeepEqual(got, sample) {
			t.Errorf("%q: %+v, %v", typed, got, err)
		}
	}
	for i := range len(text) - 1 { // the last character may have unused bits
		changed := []byte(text)
		changed[i] ^= 1
		for _, damaged := range []string{text[:i], string(changed)} {
			if _, err := ParseCode(damaged); err == nil {
				t.Errorf("%q was taken", damaged)
			}
		}
	}
}

func TestAddresses(t *testing.T) {
	for address, want := range map[string]string{
		"a.example:8631":        "https://a.example:8631/v1/tunnel?member=2",
		"[::1]:1":               "https://[::1]:1/v1/tunnel?member=2",
		"https://a.example/":    "https://a.example/v1/tunnel?member=2",
		"http://a.example:80/q": "http://a.example:80/q/v1/tunnel?member=2",
		"a.example":             "", "a:0": "", "a:99999": "", "ftp://a": "", "https://u:p@a": "", "https://a?x": "", "a b:1": "", ":1": "", "": "",
	} {
		if u, err := urlOf(address, 2); (err == nil) != (want != "") || err == nil && u.String() != want {
			t.Errorf("%q: %v, %v", address, u, err)
		}
	}
}

func TestVersions(t *testing.T) {
	for _, c := range []struct {
		hello   Hello
		version int
		refusal string
	}{
		{Hello{Version: Version, Oldest: oldestVersion}, Version, ""},
		{Hello{Version: Version + 1, Oldest: Version}, Version, ""},
		{Hello{Version: Version + 2, Oldest: Version + 1}, 0, "on the members first"},
		{Hello{}, 0, "at the site"},
	} {
		if version, refusal := c.hello.agree(); version != c.version || !strings.HasSuffix(string(refusal), c.refusal) {
			t.Errorf("%+v: %d, %q", c.hello, version, refusal)
		}
	}
}

// member returns a dialer, and the address of a server that passes each result of Accept to serve.
func member(t testing.TB, serve func(*Caller, error)) (Dialer, string) {
	a, _ := authority.New("c")
	certificate, _ := a.Sign(sampleTime, "member.invalid")
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { serve(Accept(context.Background(), w, r, certificate)) }))
	t.Cleanup(server.Close)
	public, key, _ := ed25519.GenerateKey(nil)
	der, _ := x509.CreateCertificate(rand.Reader, new(x509.Certificate), new(x509.Certificate), public, key)
	return Dialer{Certificate: tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, Authority: a.Hash()}, server.URL
}

func TestBothEndsProveTheirKeys(t *testing.T) {
	accepted := make(chan error, 1)
	d, address := member(t, func(c *Caller, err error) {
		if accepted <- err; err == nil {
			c.Dismiss(context.Background(), Welcome{Site: "shop"})
		}
	})
	line, err := d.Dial(t.Context(), address, 0, Hello{})
	if err != nil || <-accepted != nil || line.Site != "shop" { // although the member's certificate has long expired
		t.Fatal(line, err)
	}
	line.Close()

	thief := d // has another site's certificate, but not its key
	_, thief.Certificate.PrivateKey, _ = ed25519.GenerateKey(nil)
	if _, err := thief.Dial(t.Context(), address, 0, Hello{}); err == nil || <-accepted == nil {
		t.Error("a certificate was taken without its key")
	}
	d.Authority[0]++
	if _, err := d.Dial(t.Context(), address, 0, Hello{Secret: []byte("s")}); !errors.Is(err, ErrOtherCluster) || <-accepted == nil {
		t.Errorf("another cluster has got the secret: %v", err)
	}
}

func TestAuthorityMustHaveSigned(t *testing.T) {
	ours, _ := authority.New("c")
	theirs, _ := authority.New("c")
	real, _ := ours.Sign(sampleTime, "m")
	forged, _ := theirs.Sign(sampleTime, "m")
	public, _ := x509.ParseCertificate(real.Certificate[1])
	if err := (Dialer{Authority: ours.Hash()}).verify(tls.ConnectionState{PeerCertificates: []*x509.Certificate{forged.Leaf, public}}); err == nil {
		t.Error("showing the authority's certificate was enough")
	}
}

func TestLimits(t *testing.T) {
	if _, err := readHello(io.MultiReader(bytes.NewReader([]byte{0xff, 0xff}), rand.Reader)); err == nil || !strings.Contains(err.Error(), "the limit is") {
		t.Errorf("a long hello: %v", err)
	}
	// The member reads what an agent has begun to send only as far as one TLS record goes.
	accepted := make(chan error, 1)
	d, address := member(t, func(_ *Caller, err error) { accepted <- err })
	socket, err := d.upgrade(t.Context(), address, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer socket.CloseNow()
	go socket.Write(t.Context(), websocket.MessageBinary, bytes.Repeat([]byte{22, 3, 1, 0xff}, 1<<20))
	if err := <-accepted; err == nil {
		t.Error("a frame of 4 MiB was taken")
	}
}

func isLine(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) })
}

func FuzzCode(f *testing.F) {
	f.Add(sample.String(), "shop", "a:1")
	f.Fuzz(func(t *testing.T, text, site, address string) {
		for _, text := range []string{text, Code{Site: site, Addresses: []string{address}}.String()} {
			c, err := ParseCode(text)
			if err != nil {
				continue
			}
			if again, err := ParseCode(c.String()); err != nil || !reflect.DeepEqual(again, c) || !isLine(c.Site) {
				t.Errorf("%+v came back as %+v, %v", c, again, err)
			}
		}
	})
}

func FuzzHello(f *testing.F) {
	var b bytes.Buffer
	writeMessage(&b, Hello{Version: 1, Oldest: 1, Software: "v1\n\x1b[2J", Start: strings.Repeat("é", 99), Secret: []byte{1}})
	f.Add(b.Bytes())
	f.Fuzz(func(t *testing.T, data []byte) {
		h, _ := readHello(bytes.NewReader(data))
		if len(h.Software) > 64 || len(h.Start) > 64 || !isLine(h.Software+h.Start) {
			t.Errorf("%+v", h)
		}
		if version, refusal := h.agree(); refusal == "" && (version < oldestVersion || version > Version) {
			t.Errorf("%+v gets version %d", h, version)
		}
	})
}

func FuzzForwarding(f *testing.F) {
	f.Add(`{"address":"a:1","timeout_ns":5,"first_port":721,"ports":11}`)
	f.Add(`{"first_port":9223372036854775807,"ports":2}`)
	f.Fuzz(func(t *testing.T, header string) {
		if got, err := parseForwarding(http.Header{forwardHeader: {header}}); err == nil && (got.Ports < 0 || uint64(got.FirstPort)+uint64(got.Ports) > 1<<16) {
			t.Errorf("%+v", got)
		}
	})
}

// FuzzAgent lets an agent that the member has welcomed answer a request with any bytes. The request must end, and so must the tunnel.
func FuzzAgent(f *testing.F) {
	const settings = "\x00\x00\x00\x04\x00\x00\x00\x00\x00"
	f.Add([]byte(settings + "\x00\x00\x01\x01\x05\x00\x00\x00\x01\x89")) // 204 on stream 1
	f.Add([]byte(settings + "\xff\xff\xff\x00\x00\x00\x00\x00\x01"))     // a frame of 16 MiB
	ended := make(chan error)
	d, address := member(f, func(c *Caller, err error) {
		var t *Tunnel
		if err == nil {
			t, err = c.Open(context.Background(), Welcome{})
		}
		if err == nil {
			r, _ := http.NewRequest(http.MethodGet, "http://"+Host+"/", nil)
			if response, err := t.RoundTrip(r); err == nil {
				ResponseError(response)
			}
			<-t.Done()
		}
		ended <- err
	})
	f.Fuzz(func(t *testing.T, frames []byte) {
		line, err := d.Dial(t.Context(), address, 0, Hello{})
		if err != nil {
			t.Fatal(err)
		}
		io.CopyN(io.Discard, line.conn, 64) // the preface and settings: the member has opened the tunnel
		line.conn.Write(frames)
		line.Close()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}
