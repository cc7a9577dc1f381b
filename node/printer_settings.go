package node

import (
	"sync"

	"printq/queue"
)

// A settingsCache holds all printers as they were when their settings last changed.
type settingsCache struct {
	mu       sync.Mutex    // guards both fields
	access   *queue.Access // the settings are current as long as this is the node's
	printers []PrinterStatus
}

// PrinterSettings is Printers for callers that need only names, settings and where each printer prints: the rest may be out of date. The list is shared
// and must not be changed. It is copied in the loop only after a change, which takes milliseconds with thousands of printers.
func (n *Node) PrinterSettings() ([]PrinterStatus, error) {
	c := &n.settings
	c.mu.Lock()
	defer c.mu.Unlock()
	if access := n.Access(); access != c.access { // first, so that the printers are at least as new
		printers, err := n.Printers()
		if err != nil {
			return nil, err
		}
		c.access, c.printers = access, printers
	}
	return c.printers, nil
}

// DevicesAt returns the URIs of the devices at a site, or with "" at none, each with the name of its printer.
func (n *Node) DevicesAt(site string) (map[string]string, error) {
	printers, err := n.PrinterSettings()
	devices := map[string]string{}
	for _, p := range printers {
		for _, uri := range p.Printer.GetSettings().GetDevices() { // its own, not those of an alias's base
			if queue.SiteOf(uri) == site {
				devices[uri] = p.Name
			}
		}
	}
	return devices, err
}
