package tunnel

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"printq/internal/texts"
)

const (
	// fromHeader has the agent's address in a request that a member has passed on.
	fromHeader = "Printq-From"
	// viaHeader has the ID of that member.
	viaHeader = "Printq-Via"
	// keyHeader has the agent's public key in hex.
	keyHeader = "Printq-Key"
	// problemHeader says why a member opens no tunnel. It tells a member's answer from a proxy's.
	problemHeader = "Printq-Problem"
	maxProblem    = 1000 // bytes
	relayTimeout  = 3 * time.Second
	relayBuffer   = 8 << 10 // bytes in each direction
)

// A Request is what an agent asks for before the tunnel begins.
type Request struct {
	// Member is the one that the agent wants; 0: any.
	Member uint64
	// From is the agent's IP address, as far as it is known. It is for people: the agent could forge it.
	From string
	// Relayed reports that another member has passed the request on. It must not be passed on again.
	Relayed bool
	// Via is the member that the agent's connection leads to; 0: not known.
	Via uint64
	// Key is the one that the agent says it has, or empty. It only decides the order of handshakes.
	Key []byte
}

// ParseRequest checks a request to Path.
func ParseRequest(r *http.Request) (q Request, err error) {
	if r.Method != http.MethodGet || r.ContentLength != 0 || !strings.EqualFold(r.Header.Get("Upgrade"), "websocket") {
		return q, errors.New("this is where the agents of sites open a WebSocket: a proxy in between must pass on the headers Upgrade and Connection")
	}
	if q.Member, err = strconv.ParseUint(r.URL.Query().Get("member"), 10, 64); err != nil {
		return q, errors.New("member must be a member's ID, or 0 for any")
	}
	q.Key, _ = hex.DecodeString(r.Header.Get(keyHeader)) // junk is no site's key
	q.Via = q.Member
	from := r.RemoteAddr
	if q.Relayed = r.Header.Get(fromHeader) != ""; q.Relayed {
		from = r.Header.Get(fromHeader)
		q.Via, _ = strconv.ParseUint(r.Header.Get(viaHeader), 10, 64) // 0 unless a member has relayed it
	}
	if at, err := netip.ParseAddrPort(from); err == nil {
		q.From = at.Addr().Unmap().WithZone("").String()
	}
	return q, nil
}

// Decline answers a request for a tunnel that cannot be opened now.
func Decline(w http.ResponseWriter, status int, why error) {
	w.Header().Set(problemHeader, texts.ClipLine(why.Error(), maxProblem))
	w.Header().Set("Connection", "close")
	http.Error(w, why.Error(), status)
}

// Relay passes a request for a tunnel on to the client port at HOST:PORT, and then the bytes in both directions, until one side or ctx
// ends. It adds no TLS: the tunnel has its own. proxies are the addresses from which members want a header of the PROXY protocol; this host
// has one of them if a load balancer runs on it.
func Relay(ctx context.Context, w http.ResponseWriter, r *http.Request, via, member uint64, address string, proxies []netip.Prefix) {
	back, err := (&net.Dialer{Timeout: relayTimeout}).DialContext(ctx, "tcp", address)
	if err != nil {
		Decline(w, http.StatusBadGateway, fmt.Errorf("member %d cannot be reached", member))
		return
	}
	defer back.Close()
	front, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		Decline(w, http.StatusInternalServerError, err)
		return
	}
	end := func() { _, _ = back.Close(), front.Close() }
	defer end()
	defer context.AfterFunc(ctx, end)()
	own := back.LocalAddr().(*net.TCPAddr).AddrPort().Addr().Unmap().WithZone("")
	if slices.ContainsFunc(proxies, func(p netip.Prefix) bool { return p.Contains(own) }) {
		_, _ = io.WriteString(back, "PROXY UNKNOWN\r\n") // if it fails, so does the request
	}
	if passOn(r, via, member, address).Write(back) != nil {
		return
	}
	var copying sync.WaitGroup
	defer copying.Wait()
	copying.Go(func() { defer end(); pump(back, buffered, front) })
	defer end()
	pump(front, back, back)
}

// passOn returns the request for the other member. It has only the headers of the handshake.
func passOn(r *http.Request, via, member uint64, address string) *http.Request {
	next := &http.Request{Method: http.MethodGet, Host: address, Header: http.Header{fromHeader: {r.RemoteAddr}}, URL: new(*r.URL)}
	next.URL.Path = Path
	next.URL.RawPath = ""
	next.URL.RawQuery = "member=" + strconv.FormatUint(member, 10)
	next.Header.Set(viaHeader, strconv.FormatUint(via, 10))
	for _, name := range []string{keyHeader, "Connection", "Upgrade", "Origin", "Sec-Websocket-Key", "Sec-Websocket-Version"} {
		next.Header[name] = r.Header[name]
	}
	return next
}

// pump copies until an error, or until the connection that it reads from has been silent for longer than a live tunnel can be.
func pump(to net.Conn, from io.Reader, source net.Conn) {
	buffer := make([]byte, relayBuffer)
	for {
		deadline := time.Now().Add(2 * (pingAfter + pingTimeout))
		_, _ = source.SetReadDeadline(deadline), to.SetWriteDeadline(deadline) // if one is closed, its next use fails
		n, err := from.Read(buffer)
		if _, failed := to.Write(buffer[:n]); err != nil || failed != nil {
			return
		}
	}
}
