package reach

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"

	"printq/internal/texts"
)

// ports are the default ports of the devices and mail servers that have passwords.
var ports = map[string]string{"smtp": "25", "smtps": "465", "ipp": "631", "ipps": "631", "http": "80", "https": "443", "head": "8634", "snmp": "161"}

// ReadSecrets reads a file with one device and its password on each line, such as
//
//	head://till-3        K3YB…
//	ipps://print@10.0.0.5  a password with spaces
//	ipps://print@192.168.1.50?site=shop-17  that of a printer at a site
//	snmp://10.0.0.7      the community of this host
//	snmp://*             that of all others
//
// Empty lines and those that begin with # are skipped. The result has the passwords by SCHEME://[USER@]HOST:PORT. Errors
// contain no password.
func ReadSecrets(path string) (map[string]string, error) {
	raw, err := texts.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("--device-secrets: %w", err)
	}
	secrets := map[string]string{}
	for i, line := range strings.Split(string(raw), "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		device, password := line, ""
		if end := strings.IndexAny(line, " \t"); end >= 0 {
			device, password = line[:end], strings.TrimSpace(line[end:])
		}
		key, err := parseKey(device)
		if err != nil || password == "" {
			return nil, fmt.Errorf("--device-secrets: line %d of %s must be a device and its password, such as head://HOST PASSWORD or ipps://USER@HOST PASSWORD, or snmp://HOST COMMUNITY",
				i+1, path)
		}
		secrets[key] = password
	}
	return secrets, nil
}

func parseKey(device string) (string, error) {
	u, err := url.Parse(device)
	if err != nil {
		return "", errors.New("no URI")
	}
	port := ports[u.Scheme]
	_, password := u.User.Password()
	site := u.Query().Get("site")
	if port == "" || u.Hostname() == "" || password || u.Path != "" || u.RawQuery != strings.TrimPrefix(atSite(site), "?") || site != "" && u.User == nil ||
		(u.Scheme == "head" || u.Scheme == "snmp") != (u.User == nil) {
		return "", errors.New("no device with a password")
	}
	return key(u.Scheme, u.User.Username(), net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), port))) + atSite(site), nil
}

// atSite returns the end of the key of a device at a site. Sites have the same addresses, and must not get each other's passwords.
func atSite(site string) string {
	if site == "" {
		return ""
	}
	return "?site=" + site
}

func key(scheme, user, address string) string {
	if user != "" {
		user = url.User(user).String() + "@"
	}
	return scheme + "://" + user + strings.ToLower(address)
}

// Secret returns the password of the device with a scheme, a user or "", and an address HOST:PORT.
func (p *Policy) Secret(scheme, user, address string) (string, error) {
	if p.unlimited {
		return "", nil
	}
	k := key(scheme, user, address) + atSite(p.site)
	s, known := p.o.Secrets[k]
	if !known {
		return "", fmt.Errorf("%w: its password is missing: add the line %q to the file of printq serve --device-secrets", ErrForbidden, k+" PASSWORD")
	}
	return s, nil
}

// Community returns the SNMP community of the agent at an address HOST:PORT.
func (p *Policy) Community(address string) string {
	return cmp.Or(p.o.Secrets[key("snmp", "", address)], p.o.Secrets[key("snmp", "", "*:161")], "public")
}
