package member

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"printq/http"
	"printq/node"
	"printq/printer"
	"printq/printer/reach"
)

// deviceRules returns what the flags let devices use.
func (c *Config) deviceRules() (o reach.Options, err error) {
	o.Nets = c.DeviceNets
	if o.Private, err = filepath.Abs(c.Dir); err != nil {
		return o, fmt.Errorf("--data: %w", err)
	}
	for _, path := range c.DevicePaths {
		if path, err = filepath.Abs(path); err != nil {
			return o, fmt.Errorf("--device-path: %w", err)
		}
		o.Paths = append(o.Paths, path)
	}
	if len(o.Paths) == 0 && c.onLoopback() {
		o.Trays = startFolder()
	}
	if c.DeviceSecrets != "" {
		if o.Secrets, err = reach.ReadSecrets(c.DeviceSecrets); err != nil {
			return o, err
		}
	}
	_, err = reach.New(o)
	return o, err
}

// onLoopback reports whether only this host reaches the member.
func (c *Config) onLoopback() bool {
	return !slices.ContainsFunc(c.addresses(), func(a address) bool { return a.addr != "" && !http.IsLoopback(a.addr) })
}

// startFolder returns the folder in which the member was started, or "" if that is the root, where services are started.
func startFolder() string {
	dir, err := os.Getwd()
	if err != nil || dir == filepath.Dir(dir) {
		return ""
	}
	return dir
}

// newOpener makes what opens devices.
func (m *Member) newOpener() error {
	o, err := m.deviceRules()
	if err != nil {
		return err
	}
	o.Ports = m.ports.numbers
	o.Members = m.memberAddresses
	o.Certificates = m.certificates
	o.Member = m.ID
	o.Shared = m.shared.Source
	policy, err := reach.New(o)
	m.opener = printer.Opener{Member: m.ID, Policy: policy, Sites: m.sites}
	return err
}

// memberAddresses returns where the members listen, as far as the cluster knows.
func (m *Member) memberAddresses() (addrs []string) {
	for _, member := range m.node.Cluster().Members {
		addrs = append(addrs, member.HTTP, member.Peer)
	}
	return addrs
}

// A watchedNode adds to a node's alarms the devices that this member could not drive. It must say so before it leads.
type watchedNode struct {
	*node.Node
	opener printer.Opener
	alarms *deviceAlarmCache
}

// Cluster is node.Node's, with alarms about devices.
func (n watchedNode) Cluster() node.ClusterStatus {
	s := n.Node.Cluster()
	s.Alarms = append(s.Alarms, n.alarms.get(n.PrinterSettings, n.opener.Check)...)
	return s
}

// maxDeviceAlarms is how many devices are named. There may be thousands, with the same cause.
const maxDeviceAlarms = 10

func deviceAlarms(printers []node.PrinterStatus, check func(uri string) error) (alarms []string) {
	more := 0
	for _, p := range printers {
		for _, uri := range p.Settings.Devices {
			err := check(uri)
			switch {
			case err == nil:
			case len(alarms) == maxDeviceAlarms:
				more++
			default:
				alarms = append(alarms, fmt.Sprintf("printer %s will not print while this member leads: %v", p.Name, err))
			}
		}
	}
	if more > 0 {
		alarms = append(alarms, fmt.Sprintf("%d more devices are out of reach of this member", more))
	}
	return alarms
}
