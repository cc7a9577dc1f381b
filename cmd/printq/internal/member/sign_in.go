package member

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"net/url"
	"reflect"
	"slices"

	"printq/http"
	"printq/http/access/directory"
	"printq/http/access/ldap"
	"printq/http/access/oidc"
	"printq/http/wire"
)

// newOpenID returns how browsers sign in at a provider, or nil if none is set up. It does not connect, so a member starts while
// the provider is down. people is the LDAP directory for --oidc-link, or nil if there is none.
func (c *Config) newOpenID(people directory.Directory, logger *slog.Logger) (*http.OpenID, error) {
	o := c.OIDC
	switch {
	case reflect.DeepEqual(o, oidc.Settings{Groups: o.Groups}) && (o.Groups == "" || o.Groups == oidc.DefaultGroups):
		return nil, nil
	case o.Issuer == "":
		return nil, errors.New("--oidc-issuer is missing: name the OpenID provider that the other --oidc settings are for")
	case o.Client == "":
		return nil, errors.New("--oidc-client is missing: give the client id under which printq is registered at the provider")
	}
	config, err := o.Config(people)
	if err != nil {
		return nil, err
	}
	config.Logger, config.Certificates = logger, c.certificates
	openID := &http.OpenID{Name: o.Name}
	if openID.Origin, err = c.ownOrigin(o.Origin); err != nil {
		return nil, fmt.Errorf("--oidc-origin: %w", err)
	}
	if openID.Provider, err = oidc.New(config); err != nil {
		return nil, fmt.Errorf("--oidc-issuer: %w", err)
	}
	return openID, nil
}

// ownOrigin checks that browsers can use this member under an origin, and returns that as they write it.
func (c *Config) ownOrigin(text string) (string, error) {
	if text == "" {
		return "", nil
	}
	origin, err := http.ParseOrigin(text)
	if err != nil {
		return "", fmt.Errorf("want https://HOST or https://HOST:PORT, without a path, got %q", text)
	}
	u, _ := url.Parse(origin) // ParseOrigin has parsed it
	host := u.Hostname()
	_, notAddress := netip.ParseAddr(host)
	isOwn := func(name string) bool { return name == "*" || wire.CanonicalName(name) == wire.CanonicalName(host) }
	switch {
	case http.IsLoopback(host):
	case u.Scheme != "https" && !c.Insecure:
		return "", fmt.Errorf("browsers on other machines must use https, got %q", text)
	case notAddress != nil && !slices.ContainsFunc(c.Hosts, isOwn):
		return "", fmt.Errorf("%s must be one of the names of this member: add --host %[1]s", host)
	}
	return origin, nil
}

// newDirectory returns the directory that checks people's passwords, or nil if none of its settings is given. It does not
// connect, so a member starts while the directory is down.
func (c *Config) newDirectory() (directory.Directory, error) {
	if reflect.ValueOf(c.LDAP).IsZero() {
		return nil, nil
	}
	config := c.LDAP
	config.Certificates = c.certificates
	d, err := ldap.New(config)
	if err != nil {
		return nil, err
	}
	return d, nil
}
