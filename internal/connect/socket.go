package connect

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// Socket is the name of the administrator's socket in a member's data directory.
const Socket = "admin.sock"

// isPath reports whether a server is given as a member's data directory. An address with a slash after it is none, unless
// such a directory exists.
func isPath(server string) bool {
	if !strings.ContainsRune(server, filepath.Separator) || strings.Contains(server, "://") {
		return false
	}
	_, err := os.Stat(server)
	return err == nil || !address.MatchString(server)
}

// address matches a host with a port, a dotted name or an IP address, and then a slash. A bare name such as data/ may be a
// directory that its member has yet to create.
var address = regexp.MustCompile(`^([^/]+:\d+/.*|(localhost|[\w-]+(\.[\w-]+)+|\[[^/]+\])/)$`)

// sockets are the paths of sockets by the names that stand for them in URLs.
type sockets map[string]string

// add returns the base URL for a member's data directory.
func (s sockets) add(dir string) string {
	name := fmt.Sprintf("socket%d.invalid", len(s)+1) // no host has such a name (RFC 6761)
	s[name] = filepath.Join(dir, Socket)
	return "http://" + name
}

// IsSocket reports whether a base URL stands for the administrator's socket of a member.
func (s *Settings) IsSocket(server string) bool {
	return s.sockets[strings.TrimPrefix(server, "http://")] != ""
}
