// Package field reads and changes the parts of a device URI that people know as a printer's settings. A change keeps the rest
// of the URI as it was written. The result is not fully validated: package printer does that.
package field

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"strconv"
	"strings"

	"printq/internal/winpath"
	"printq/printer/uri"
)

// Address returns HOST[:PORT][/PATH] for a network device, and the path for any other.
func Address(device string) string {
	u, _ := uri.Parse(device)
	address := strings.TrimPrefix(u.Address, "//")
	if onNetwork(device) {
		authority, _, _ := strings.Cut(address, "/")
		address = address[strings.LastIndexByte(authority, '@')+1:]
	}
	return address
}

// WithAddress gives a device another address, which may begin with the device's scheme. A network device keeps its port and path
// unless the address has them.
func WithAddress(device, address string) (string, error) {
	scheme := uri.Scheme(device)
	address = strings.TrimSpace(address)
	if prefix := scheme + ":/"; strings.HasPrefix(strings.ToLower(address), prefix) {
		address = strings.TrimPrefix(address[len(prefix)-1:], "//")
	}
	var err error
	switch {
	case address == "":
		err = errors.New("the address is empty")
	case strings.Contains(address, "?"):
		err = errors.New("an address has no options: to change those, replace the device URI")
	case strings.Contains(address, "://"), onNetwork(device) && address[0] == '/':
		err = fmt.Errorf("the address of this %s: device looks like %s; for another kind of connection, replace the device URI", scheme, Address(device))
	case onNetwork(device):
		address, err = completeAddress(device, address)
	case scheme == "file" && uri.Has(device, "site") && address[0] != '/' && winpath.Clean(address) != "" && address != Address(device):
		address = Address(winpath.ToURI(address))
	case address[0] != '/' && strings.HasPrefix(Address(device), "/"):
		err = fmt.Errorf("the address of this %s: device is a path, such as %s; for a network printer, replace the device URI", scheme, Address(device))
	}
	if err != nil {
		return "", err
	}
	base := uri.Base(device)
	return strings.TrimSuffix(base, Address(device)) + address + device[len(base):], nil
}

func onNetwork(device string) bool { return uri.DefaultPort(uri.Scheme(device)) != "" }

// completeAddress adds the device's port and path to an address that lacks them.
func completeAddress(device, address string) (string, error) {
	authority, path, _ := strings.Cut(address, "/")
	_, oldPath, hadPath := strings.Cut(Address(device), "/")
	if subnet, err := netip.ParsePrefix(address); err == nil && subnet.Bits() >= 8 && path != oldPath { // print servers have queues such as 1
		return "", fmt.Errorf("/%s looks like a subnet mask: write only %s, or HOST:PORT/%[1]s if that is the name of a queue", path, authority)
	}
	if decoded, err := url.PathUnescape(authority); err == nil && strings.Contains(authority, "%25") { // an IPv6 zone, as in a URI
		authority = decoded
	}
	host, newPort, err := uri.ParseAddress(authority)
	if err != nil {
		return "", err
	}
	if strings.Contains(host, ":") {
		host = "[" + url.PathEscape(host) + "]"
	}
	if _, port := uri.HostOf(device); newPort != 0 {
		host += ":" + strconv.Itoa(int(newPort))
	} else if port != "" {
		host += ":" + port
	}
	if path != "" || hadPath {
		return host + "/" + cmp.Or(path, oldPath), nil
	}
	return host, nil
}
