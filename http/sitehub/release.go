package sitehub

import (
	"fmt"
	"time"

	"printq/printer/site/tunnel"
	"printq/queue"
)

// isTooOld reports whether an agent has a release before queue.OldestRelease. Such an agent speaks the same protocol, but ignores newer
// options of jobs and devices. Release 0.N supports cluster version N, and releases before 0.14 do not name their system.
func isTooOld(hello tunnel.Hello) bool {
	var minor int
	_, err := fmt.Sscanf(hello.Software, "0.%d", &minor)
	return hello.System == "" || err == nil && minor < queue.OldestVersion
}

// refuseOld returns the refusal for an agent that is too old. If the agent has a site's key, administrators see the refusal, too.
func (h *Hub) refuseOld(c *tunnel.Caller, from string) tunnel.Refusal {
	refusal := fmt.Sprintf("the agent has printq %s, and the cluster needs %s or later: upgrade printq on the site's computer, and restart the agent",
		c.Software, queue.OldestRelease)
	sites, _ := h.Node.Sites()
	if site := sites.ByKey(c.Key); site != nil {
		h.mu.Lock()
		defer h.mu.Unlock()
		if h.refused[site.Name].Refusal != refusal {
			h.Logger.Warn("refused an agent", "site", site.Name, "from", from, "reason", refusal)
		}
		h.refused[site.Name] = Connection{Since: time.Now(), From: from, Software: c.Software, Refusal: refusal}
	}
	return tunnel.Refusal(refusal)
}
