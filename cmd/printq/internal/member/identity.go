package member

import (
	"cmp"
	"fmt"
	"net"
	"strconv"

	"printq/http"
	"printq/node"
)

// The ports of a member that is told none.
const (
	clientPort = 8631
	peerPort   = 8632
)

// Recall fills in what the command line leaves out: who this member is, and where it listens. A member that was started
// before finds it in its data directory, and no longer needs Join. Recall must be called before Check.
func (c *Config) Recall() error {
	_, err := c.recall()
	host, port := "127.0.0.1", clientPort
	if err == nil && c.Join != nil {
		host, port, err = home(c.Join.Servers)
	}
	c.listenAt(host, port)
	return err
}

// recall fills in what the data directory says.
func (c *Config) recall() (node.Identity, error) {
	if c.Dir == "" {
		return node.Identity{}, nil // Check says so
	}
	known, err := node.Identify(c.Dir)
	if err != nil {
		return known, err
	}
	c.applyBootstrapID(known)
	c.Joined = c.Join != nil
	if known.Member == 0 {
		return known, nil
	}
	c.ID = cmp.Or(c.ID, known.Member)
	c.Join = nil
	c.Joined = !known.Unconverted
	return known, c.recallAddresses(known)
}

// applyBootstrapID lets one configuration serve a founding member and its replacements. The data directory comes first, then
// an invitation, and then the list of founders.
func (c *Config) applyBootstrapID(known node.Identity) {
	if c.BootstrapID == 0 || c.ID != 0 {
		return
	}
	if known.Member == 0 && c.Join == nil {
		c.ID = c.BootstrapID
	} else if !known.Unconverted { // the conversion needs the list
		c.Members = nil
	}
	c.BootstrapID = 0
}

// listenAt fills in the addresses that are still empty. The port for members follows that for clients.
func (c *Config) listenAt(host string, port int) {
	if c.HTTP == "" && c.SharedAddress.IsValid() {
		c.HTTP = ":" + strconv.Itoa(port)
	}
	c.HTTP = cmp.Or(c.HTTP, net.JoinHostPort(host, strconv.Itoa(port)))
	c.Peer = cmp.Or(c.Peer, net.JoinHostPort(host, strconv.Itoa(port+peerPort-clientPort)))
}

// home returns the address from which this machine reaches the members of a cluster, which is usually the one at which they
// reach it, and a port for clients. On loopback, other members have the usual ports, so it looks for two that are free.
func home(servers []string) (host string, port int, err error) {
	for _, server := range servers {
		c, dialed := net.Dial("udp", server) // sends nothing
		if dialed != nil {
			err = dialed
			continue
		}
		host, _, _ = net.SplitHostPort(c.LocalAddr().String())
		_ = c.Close()
		break
	}
	if host == "" {
		return "", 0, fmt.Errorf("--join: this machine does not reach the cluster at %v: %w", servers, err)
	}
	port = clientPort
	for http.IsLoopback(host) && port < clientPort+100 && !(isFree(host, port) && isFree(host, port+peerPort-clientPort)) {
		port++
	}
	return host, port, nil
}

func isFree(host string, port int) bool {
	l, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port)))
	return err == nil && l.Close() == nil
}
