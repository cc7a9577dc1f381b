package queue

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"printq/queue/queuepb"
)

func addCode(code string) *queuepb.Command {
	sum := hashOf(code)
	m := &queuepb.AddSignInCode{Token: 1, Sha256: sum[:], Lasts: int64(maxCodeSession)}
	return by("root", &queuepb.Command{Body: &queuepb.Command_AddSignInCode{AddSignInCode: m}})
}

func useCode(code string, browser uint64) *queuepb.Command {
	sum := hashOf(code)
	m := &queuepb.UseSignInCode{Token: 1, Sha256: sum[:], Session: append(number(browser), number(0)...)}
	return by("ward", &queuepb.Command{Body: &queuepb.Command_UseSignInCode{UseSignInCode: m}})
}

func withWardToken(t *testing.T, version uint32) *world {
	w := setUpAt(t, firstVersion, nil)
	w.raise(version)
	w.must(addToken("secret", "ward", RoleOperate))
	return w
}

func wantCodeRefused(t *testing.T, w *world, c *queuepb.Command, want string) {
	t.Helper()
	_, err := w.ask(c)
	if r, ok := errors.AsType[*Refusal](err); !ok || r.Code != want {
		t.Errorf("got %v, want the refusal %s", err, want)
	}
}

// TestGoldenV16Codes fixes the lines about sign-in codes. A retry writes no line.
func TestGoldenV16Codes(t *testing.T) {
	w := withWardToken(t, adoptionVersion)
	w.must(addCode("a"))
	w.must(useCode("a", 1))
	w.must(useCode("a", 1))
	w.entry(w.tag(&queuepb.Command{Body: &queuepb.Command_Checkpoint{Checkpoint: &queuepb.Checkpoint{}}}))
	golden(t, w, "testdata/golden-v16-codes.ndjson", []string{"sign-in-code-added", "sign-in-code-used", "checkpoint"})
}

// Members check a code before they propose its use, but two members may do so at once.
func TestSignInCodeWorksOnce(t *testing.T) {
	w := withWardToken(t, adoptionVersion)
	for i := range maxSignInCodes + 1 {
		w.must(addCode(fmt.Sprint(i)))
	}
	wantCodeRefused(t, w, useCode("0", 1), "code-unknown")
	w.must(useCode("1", 1))
	wantCodeRefused(t, w, useCode("1", 2), "code-used")
	w.drain()
	loaded, err := Load(w.store.each)
	must(t, err)
	if _, code := loaded.Access().SignInCode(hashOf("1")); code.GetUsed() == 0 {
		t.Errorf("after a restart, the used code is %v", code)
	}
	w.now = w.now.Add(SignInCodeTime)
	wantCodeRefused(t, w, useCode("2", 2), "code-expired")
	w.must(addCode("last"))
	w.must(revoke(1))
	wantCodeRefused(t, w, useCode("last", 2), "code-unknown")
}

func TestRestoreDropsSignInCodes(t *testing.T) {
	w := withWardToken(t, adoptionVersion)
	w.must(addCode("a"))
	w.restore("c2")
	if _, code := w.Access().SignInCode(hashOf("a")); code != nil {
		t.Errorf("the code is still known: %v", code)
	}
}

func TestSignInCodeNeedsVersion(t *testing.T) {
	w := withWardToken(t, adoptionVersion-1)
	if _, err := w.ask(addCode("a")); err == nil || len(w.accessTokens[1].Codes) > 0 {
		t.Errorf("an older cluster has accepted a code: %v", err)
	}
}

func TestSignOutsElsewhereSpareCodeSession(t *testing.T) {
	w := withWardToken(t, adoptionVersion)
	phone := browserSession(1, w.now.Add(maxCodeSession))
	phone.FromCode = true
	for n := range maxSignOuts + 1 {
		w.must(signOut("ward", browserSession(2+n, w.now.Add(time.Hour))))
	}
	before := w.Access().SignedOut("ward", phone)
	w.must(signOut("ward", phone))
	if after := w.Access().SignedOut("ward", phone); before || !after {
		t.Errorf("the session has ended before its own sign-out: %v, and after it: %v", before, after)
	}
}
