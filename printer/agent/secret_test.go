package agent

import (
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"printq/printer/device"
	"printq/printer/reach"
)

// An impostor answers at a head's address and notes what it is sent.
func impostor(t *testing.T) (address string, asked *atomic.Int32) {
	asked = new(atomic.Int32)
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		asked.Add(1)
		w.WriteHeader(http.StatusTeapot)
	}))
	s.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError) // it logs broken TLS handshakes
	s.StartTLS()
	t.Cleanup(s.Close)
	return strings.TrimPrefix(s.URL, "https://"), asked
}

// A head that is not the one that the log knows gets neither the secret nor a request. Its identity is reported, so that
// the log stops the device.
func TestSecretOnlyForKnownHead(t *testing.T) {
	address, asked := impostor(t)
	_, known := start(t, t.TempDir(), new(fakePrinter))
	state, err := known.Open(t.Context(), opening(5))
	if err != nil {
		t.Fatal(err)
	}
	d := New(address, "s", "", reach.Unlimited())
	defer d.Release()
	o := opening(6)
	o.Identity = state.Identity
	other, err := d.Open(t.Context(), o)
	if err != nil || other.Identity == state.Identity || !strings.HasPrefix(other.Identity, "head:") || asked.Load() != 0 {
		t.Errorf("%+v, %v, %d requests", other, err, asked.Load())
	}
	if err := d.Print(t.Context(), page(state, 6, 7, 1, "one")); !errors.Is(err, device.ErrRefused) || asked.Load() != 0 {
		t.Errorf("print: %v, %d requests", err, asked.Load())
	}
	o.Identity = "" // it is to be adopted
	if _, err := d.Open(t.Context(), o); err == nil || asked.Load() != 1 {
		t.Errorf("adopted: %v, %d requests", err, asked.Load())
	}
}

// A head that takes the place of the opened one gets no request of the same claim.
func TestReplacedHead(t *testing.T) {
	address, asked := impostor(t)
	_, d := start(t, t.TempDir(), new(fakePrinter))
	d.pin = ""
	state, err := d.Open(t.Context(), opening(5))
	if err != nil {
		t.Fatal(err)
	}
	d.base = "https://" + address
	if err := d.Print(t.Context(), page(state, 5, 7, 1, "one")); !errors.Is(err, device.ErrRefused) || asked.Load() != 0 {
		t.Errorf("%v, %d requests", err, asked.Load())
	}
}

// A secret that the head has made names the head, so that even the first contact is safe.
func TestSecretNamesHead(t *testing.T) {
	address, asked := impostor(t)
	_, identity, err := LoadKey(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	policy, err := reach.New(reach.Options{Nets: []string{"127.0.0.1"}, Secrets: map[string]string{"head://" + address: NewSecret(identity)}})
	if err != nil {
		t.Fatal(err)
	}
	d, err := Parse("//"+address, nil, policy)
	if err != nil {
		t.Fatal(err)
	}
	defer d.Release()
	if _, err := d.Open(t.Context(), opening(5)); err == nil || !strings.Contains(err.Error(), identity) || asked.Load() != 0 {
		t.Errorf("%v, %d requests", err, asked.Load())
	}
}

func TestChosenSecretIsNoIdentity(t *testing.T) {
	const hex = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
	if chosen, made := identityIn(hex), identityIn(hex+".x"); chosen != "" || made != hex {
		t.Errorf("the identities are %q and %q", chosen, made)
	}
}
