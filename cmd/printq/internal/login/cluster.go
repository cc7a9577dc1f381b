package login

import (
	"crypto/tls"
	"crypto/x509"
	"maps"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"printq/http/access"
	"printq/http/client"
	"printq/internal/connect"
)

// clusterTokens returns one of the kept tokens for each certificate authority.
func clusterTokens(kept map[string]string) []string {
	byAuthority := map[[32]byte]string{}
	for _, server := range slices.Sorted(maps.Keys(kept)) {
		if hash, ok := access.AuthorityIn(kept[server]); ok {
			byAuthority[hash] = kept[server]
		}
	}
	return slices.Collect(maps.Values(byAuthority))
}

func sameCluster(a, b string) bool {
	first, ok := access.AuthorityIn(a)
	second, _ := access.AuthorityIn(b)
	return ok && first == second
}

// authorityOf returns the certificate authority that a token names, if the chain has it, or else nil.
func authorityOf(token string, chain []*x509.Certificate) *x509.CertPool {
	if hash, ok := access.AuthorityIn(token); ok {
		return connect.AuthorityOf(hash, chain)
	}
	return nil
}

// recognize returns the one of the tokens whose cluster a server belongs to, or "". It only shakes hands, and only chooses:
// the connection that carries the token is checked again.
func recognize(server string, tokens []string) string {
	u, err := url.Parse(server)
	if err != nil || len(tokens) == 0 {
		return ""
	}
	c, err := tls.DialWithDialer(&net.Dialer{Timeout: 2 * time.Second}, "tcp", u.Host, &tls.Config{InsecureSkipVerify: true})
	if err != nil {
		return ""
	}
	defer c.Close()
	chain := c.ConnectionState().PeerCertificates
	for _, token := range tokens {
		if roots := authorityOf(token, chain); roots != nil && connect.Verify(u.Hostname(), chain, roots) == nil {
			return token
		}
	}
	return ""
}

// localTokens returns the kept tokens that may be shown to a member on this machine. Whoever can read a secret stays the
// administrator here, unless they have signed in here.
func (s Sources) localTokens(kept map[string]string) []string {
	if _, err := s.Secret.Find(); err == nil {
		kept = maps.Clone(kept)
		maps.DeleteFunc(kept, func(server, _ string) bool { return !onThisHost(server) })
	}
	return clusterTokens(kept)
}

// Encrypt returns a list of servers for client.New, with https:// before the members on this machine of a cluster at which the
// user has signed in. Without TLS they could not prove that, and would not get the token.
func (s Sources) Encrypt(servers string) string {
	kept, _ := read()
	if s.Token != "" || len(kept) == 0 {
		return servers
	}
	list := strings.Split(servers, ",")
	for i, name := range list {
		c, err := client.New(name, time.Second)
		if err != nil {
			continue
		}
		server := c.Servers()[0]
		if kept[server] != "" {
			return servers // its token is for the whole list
		}
		if !strings.Contains(name, "://") && onThisHost(server) && recognize(server, s.localTokens(kept)) != "" {
			list[i] = "https://" + strings.TrimSpace(name)
		}
	}
	return strings.Join(list, ",")
}
