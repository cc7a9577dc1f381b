package client

import (
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/api"
	"printq/internal/connect"
)

// misbehave lets a server answer as its name says.
func misbehave(w http.ResponseWriter, r *http.Request) {
	name, _, _ := strings.Cut(r.Host, ":")
	switch name {
	case "dies":
		panic(http.ErrAbortHandler)
	case "cut", "hangs":
		io.WriteString(w, `{"id"`)
		http.NewResponseController(w).Flush()
		if name == "hangs" {
			<-r.Context().Done()
		}
		panic(http.ErrAbortHandler)
	case "denies":
		w.WriteHeader(http.StatusUnauthorized)
		fmt.Fprintf(w, `{"title":"Sign in","type":%q,"outcome":"none"}`, api.ProblemSignIn)
	case "busy":
		refuse(w, http.StatusServiceUnavailable)
	default:
		io.WriteString(w, `{"id":7}`)
	}
}

// A twoUsers is somebody else at the server named other.
type twoUsers struct{ connect.Identity }

func (twoUsers) CheckPlain(*net.TCPConn) error { return nil }

func (twoUsers) Token(server string) (string, bool) {
	return fmt.Sprint(strings.Contains(server, "other")), true
}

func TestSubmitRetries(t *testing.T) {
	for servers, want := range map[string]error{
		"dies,down,works": nil, "cut,works": nil, "hangs,works": nil, "down,other": nil, "dies,other,works": nil,
		"dies": ErrUnknown, "cut": ErrUnknown, "dies,denies": ErrUnknown, "dies,busy": ErrUnknown, "dies,other": ErrUnknown,
		"denies": ErrDenied, "busy": ErrUnavailable, "down": ErrNoServer,
	} {
		synctest.Test(t, func(t *testing.T) {
			keys := map[string]bool{}
			c := inMemory(t, servers, 30*time.Second, func(w http.ResponseWriter, r *http.Request) {
				if body, _ := io.ReadAll(r.Body); string(body) != "label" {
					t.Errorf("%s: got %q", servers, body)
				}
				keys[r.Header.Get(api.HeaderKey)] = true
				misbehave(w, r)
			})
			c.settings.Identity = twoUsers{}
			job, err := c.Submit(t.Context(), "p", strings.NewReader("label"), Ticket{})
			synctest.Wait()
			if !errors.Is(err, want) || want != ErrUnknown && errors.Is(err, ErrUnknown) || err == nil && job.ID != 7 || len(keys) > 1 || keys[""] {
				t.Errorf("%s: %v with keys %v, want %v", servers, err, keys, want)
			}
			if unknown, ok := errors.AsType[*UnknownError](err); want == ErrUnknown && (!ok || !keys[unknown.Key]) {
				t.Errorf("%s: %v lacks the key", servers, err)
			}
		})
	}
}

func TestTailLeavesSilentServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := inMemory(t, "a", time.Minute, func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprintf(w, "{\"seq\":%s}\n", r.URL.Query().Get("from"))
			http.NewResponseController(w).Flush()
			<-r.Context().Done()
		})
		err := c.Tail(t.Context(), TailOptions{From: 1, Follow: true}, func(l Line) error { return map[uint64]error{2: io.EOF}[l.Seq] })
		if err != io.EOF {
			t.Error(err)
		}
	})
}

func TestOptions(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprintf(w, "%q", r.Header.Get("Authorization")) }))
	defer server.Close()
	c, err := New(server.URL, time.Minute, WithToken("\ufeffpq1_a\r\n"), WithCA(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	if err != nil {
		t.Fatal(err)
	}
	var sent string
	if err := c.Get(t.Context(), "/", nil, &sent); err != nil || sent != "Bearer pq1_a" {
		t.Errorf("%q, %v", sent, err)
	}
	for want, option := range map[string]Option{"unencrypted": WithToken("pq1_a"), "one word": WithToken("a b"), "no certificate": WithCA(nil)} {
		if _, err := New("http://print.invalid", time.Minute, option); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
