package people

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	nethttp "net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/http/rest/view"
	"printq/internal/texts"
	"printq/queue"
	"printq/queue/queuepb"
)

// minNonce is the length of the shortest nonce, in bytes.
const minNonce = 16

// addCode creates a sign-in code for a token. The code is only in this answer: the queue keeps a hash.
func (h *Handler) addCode(w *call.Response, r *nethttp.Request) error {
	id, err := call.ParseNumber("the token's id", r.PathValue("token"), 1, call.MaxNumber)
	if err != nil {
		return err
	}
	var body api.NewSignInCode
	cause, err := h.ReadCause(w, r, &body, &body.Cause)
	if err != nil {
		return err
	}
	lasts, err := texts.Duration(cmp.Or(body.Lasts, "30d"))
	if err != nil {
		return call.Invalid("lasts must be a time such as 12h or 30d, got %.80q", body.Lasts)
	}
	server, err := call.QRServer(cmp.Or(body.Server, h.serverForPhone(r)))
	if err != nil {
		return err
	}
	code := rand.Text()
	hash := sha256.Sum256([]byte(code))
	m := &queuepb.AddSignInCode{Token: id, Sha256: hash[:], Lasts: int64(lasts), Cause: cause}
	answer, err := h.Propose(r.Context(), &queuepb.Command{Body: &queuepb.Command_AddSignInCode{AddSignInCode: m}}, nil)
	if err != nil {
		return err
	}
	w.At = answer.Position
	token, record := h.node.Access().SignInCode(hash)
	if record == nil {
		return fmt.Errorf("%w: the access token was revoked at once", call.ErrNotShown)
	}
	shown := signInCodeOf(token, record)
	shown.URL = server + "/console/#/phone?code=" + code // browsers send a fragment neither to the server nor in Referer
	if shown.Modules, err = call.QRModules(shown.URL, call.QROnScreen); err != nil {
		return err
	}
	if isLocal(server) {
		shown.Warnings = append(shown.Warnings, api.Warning{Code: "loopback", Message: fmt.Sprintf(
			"a phone cannot reach %s: the member must listen on the network (printq serve --http), and the link must name that address (--url https://HOST:PORT)", server)})
	}
	return w.JSON(nethttp.StatusCreated, shown)
}

func signInCodeOf(token *queue.AccessToken, record *queuepb.SignInCode) api.SignInCode {
	ends := queue.CodeSessionEnd(token, record, cmp.Or(record.Used, time.Now().UnixNano()))
	shown := api.SignInCode{Name: token.Name, Roles: append([]string{}, token.Roles...), Expires: view.TimeOf(record.Expires), SessionEnds: view.TimeOf(ends)}
	if ends == token.Expires {
		shown.Warnings = []api.Warning{{Code: "token-expires", Message: "the session ends early, because the token expires at " + shown.SessionEnds.Format(time.RFC3339)}}
	}
	return shown
}

// serverForPhone returns the address that the request was sent to. If a phone cannot reach that address, it returns a member's address.
func (h *Handler) serverForPhone(r *nethttp.Request) string {
	var servers []string
	if access.From(r.Context()).Via != queue.ViaSocket {
		servers = append(servers, "https://"+r.Host)
	}
	for _, addr := range h.memberAddresses() {
		servers = append(servers, "https://"+addr)
	}
	for _, server := range servers {
		if !isLocal(server) {
			return server
		}
	}
	return cmp.Or(servers...)
}

// isLocal reports whether a URL works only on the member's own machine.
func isLocal(server string) bool {
	u, err := url.Parse(server)
	if err != nil {
		return true
	}
	host := strings.ToLower(u.Hostname())
	addr, _ := netip.ParseAddr(host) // a name gives the zero address
	return addr.IsLoopback() || addr.IsUnspecified() || host == "" || strings.HasSuffix("."+host, ".localhost")
}

func (h *Handler) readCode(w *call.Response, r *nethttp.Request) (body api.UseSignInCode, err error) {
	err = h.ReadJSON(w, r, &body)
	if errors.Is(err, call.ErrInvalid) || err == nil && len(body.Nonce) < minNonce { // the decoder's text may quote the code
		err = call.Invalid(`the body must be {"code": CODE, "nonce": NONCE} with a random nonce of at least %d bytes, and there must be no query`, minNonce)
	}
	return body, err
}

// checkCode tells a browser what a sign-in code stands for, without using the code up.
func (h *Handler) checkCode(w *call.Response, r *nethttp.Request) error {
	body, err := h.readCode(w, r)
	if err != nil {
		return err
	}
	token, record, err := h.Access.CheckCode(r.Context(), access.From(r.Context()), body.Code, body.Nonce)
	if err != nil {
		return err
	}
	return w.JSON(nethttp.StatusOK, signInCodeOf(token, record))
}

// signInWithCode gives a browser a session in exchange for a sign-in code.
func (h *Handler) signInWithCode(w *call.Response, r *nethttp.Request) error {
	body, err := h.readCode(w, r)
	if err != nil {
		return err
	}
	if err := call.CheckDeadline(r); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), h.CommitTimeout)
	defer cancel()
	caller := h.Access.Stranger(r, queue.ViaHTTP) // nothing of the browser's earlier session carries over
	if err := h.Access.SignInWithCode(ctx, caller, body.Code, body.Nonce); err != nil {
		return call.WithOutcome(err)
	}
	return h.answerSession(w, r.WithContext(access.With(r.Context(), caller)), true)
}
