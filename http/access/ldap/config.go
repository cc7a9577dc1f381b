package ldap

import (
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"strings"

	goldap "github.com/go-ldap/ldap/v3"

	"printq/http/access/directory"
	"printq/internal/expiry"
	"printq/internal/texts"
)

// maxServers keeps each server's share of the timeout above a second.
const maxServers = 8

// Config says where a directory is, and who in it may sign in. Its files are read for each connection, so they can be
// replaced at any time.
type Config struct {
	// URLs are the servers, in the order in which they are tried: ldaps://HOST[:PORT], or ldap://HOST[:PORT] for StartTLS. Required.
	URLs []string
	// Base is the DN below which the accounts are, and except in Active Directory and FreeIPA the groups, too. Empty: the server's
	// default or only naming context.
	Base string
	// User is the service account: a DN, or in Active Directory also NAME@DOMAIN. PasswordFile holds its password. Required.
	User, PasswordFile string
	// CAFile holds the only authorities that are trusted, in PEM or DER. Empty: those of the system.
	CAFile string
	// Certificates notes when the certificates of servers expire. It may be nil.
	Certificates *expiry.Servers
	// Filter is a search filter (RFC 4515) that an account must match. Empty: all may sign in.
	Filter string
	// LoginAttribute holds the user name. Empty: uid, or in Active Directory the names that Windows accepts.
	LoginAttribute string
}

// A server is a parsed URL.
type server struct {
	url, host, port string
	startTLS        bool
}

// check returns the servers, or the first setting that is wrong.
func (c *Config) check() (servers []server, err error) {
	switch {
	case len(c.URLs) == 0:
		return nil, errors.New("--ldap is missing: name the directory's server, such as ldaps://dc1.example.org")
	case len(c.URLs) > maxServers:
		return nil, fmt.Errorf("--ldap may name %d servers at most, got %d", maxServers, len(c.URLs))
	}
	for _, text := range c.URLs {
		s, err := parseServer(text)
		if err != nil {
			return nil, err
		}
		servers = append(servers, s)
	}
	if strings.TrimSpace(c.User) == "" || c.PasswordFile == "" {
		return nil, errors.New("--ldap needs --ldap-user and --ldap-password-file: name an account that may read people and groups")
	}
	if _, err := goldap.ParseDN(c.Base); err != nil {
		return nil, fmt.Errorf("--ldap-base must be a DN, such as dc=example,dc=org, got %q", c.Base)
	}
	if _, err := goldap.CompileFilter(c.filter()); err != nil && c.filter() != "" {
		return nil, fmt.Errorf("--ldap-filter must be an LDAP filter, such as (employeeType=staff), got %q", c.Filter)
	}
	if strings.Contains(c.Filter, "%s") || strings.Contains(c.Filter, "{0}") {
		return nil, errors.New("--ldap-filter takes no placeholder for the user name: name its attribute with --ldap-login-attribute")
	}
	if err := CheckAttribute(c.LoginAttribute); err != nil && c.LoginAttribute != "" {
		return nil, fmt.Errorf("--ldap-login-attribute: %w", err)
	}
	if _, err := c.secret(); err != nil {
		return nil, err
	}
	_, err = c.roots()
	return servers, err
}

func parseServer(text string) (server, error) {
	if strings.Contains(text, "@") { // the error must not repeat a password
		return server{}, errors.New("--ldap takes no user or password in its URL: use --ldap-user and --ldap-password-file")
	}
	wrong := fmt.Errorf("--ldap must be ldaps://HOST[:PORT], or ldap://HOST[:PORT] for StartTLS, got %q", text)
	u, err := url.Parse(strings.TrimSpace(text))
	if err != nil {
		return server{}, wrong
	}
	standard := map[string]string{"ldap": goldap.DefaultLdapPort, "ldaps": goldap.DefaultLdapsPort}[u.Scheme]
	s := server{url: u.Scheme + "://" + u.Host, host: u.Hostname(), port: cmp.Or(u.Port(), standard), startTLS: u.Scheme == "ldap"}
	if port, err := strconv.ParseUint(s.port, 10, 16); standard == "" || s.host == "" || strings.Contains(s.host, ",") || err != nil || port == 0 {
		return server{}, wrong
	}
	if strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "" {
		return server{}, fmt.Errorf("%w: the rest belongs in --ldap-base and --ldap-filter", wrong)
	}
	return s, nil
}

func (s server) addr() string { return net.JoinHostPort(s.host, s.port) }

var attributeName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9-]*$`)

// CheckAttribute returns an error unless name can be the name of an attribute (RFC 4512, section 1.4).
func CheckAttribute(name string) error {
	if !attributeName.MatchString(name) {
		return fmt.Errorf("%q is not the name of an LDAP attribute, such as mail", name)
	}
	return nil
}

// filter returns Filter with its outer parentheses, which people often leave out.
func (c *Config) filter() string {
	f := strings.TrimSpace(c.Filter)
	if f == "" || f[0] == '(' {
		return f
	}
	return "(" + f + ")"
}

func (c *Config) secret() (secret, error) {
	info, errStat := os.Stat(c.PasswordFile)
	saved, err := os.ReadFile(c.PasswordFile)
	if err = cmp.Or(err, errStat); err != nil {
		return secret{}, fmt.Errorf("--ldap-password-file: %w", err)
	}
	password := texts.Word(saved)
	if !isPassword(password) || strings.Contains(password, "\n") {
		return secret{}, fmt.Errorf("--ldap-password-file %s must hold one line, the password of --ldap-user", c.PasswordFile)
	}
	return secret{password, info.ModTime().UnixNano()}, nil
}

// roots returns the trusted authorities, or nil for those of the system.
func (c *Config) roots() (*x509.CertPool, error) {
	pool, err := directory.ReadRoots(c.CAFile)
	if err != nil {
		return nil, fmt.Errorf("--ldap-ca: %w", err)
	}
	return pool, nil
}
