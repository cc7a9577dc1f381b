package login

import (
	"fmt"
	"net"
	"os"
	"path/filepath"

	"printq/cmd/printq/internal/system"
)

// firstPerson is the lowest user ID that Linux distributions give to people. The lower ones are those of root and of services.
const firstPerson = 1000

// CheckPlain implements connect.Identity. While a member is down, any user of its machine can listen on its port. That user must not get
// the administrator's token.
func (i *Identity) CheckPlain(c *net.TCPConn) error {
	client, server := c.LocalAddr().(*net.TCPAddr).AddrPort(), c.RemoteAddr().(*net.TCPAddr).AddrPort()
	if i.named || !server.Addr().IsLoopback() || i.administratorToken() == "" {
		return nil
	}
	for _, uid := range serverOwners(client, server) {
		if uid >= firstPerson && uid != os.Geteuid() && !i.ownsSecret(uid) {
			return fmt.Errorf("%s belongs to another user of this machine (ID %d), who must not get your cluster's secret: "+
				"if that is your member, use --server DIR or set %s", server, uid, Env)
		}
	}
	return nil
}

func (i *Identity) ownsSecret(uid int) bool {
	owner, ok := system.OwnerOf(filepath.Dir(i.secret.File))
	return i.secret.File != "" && ok && owner.ID() == uid
}
