package notify

import (
	"fmt"
	"slices"
	"time"

	"printq/queue"
	"printq/queue/queuepb"
)

// siteGrace is how long a printer must wait for its site before it is mailed by itself. By then a site that has lost its line is
// absent, and stands for the printer. What remains are printers whose site was removed, or has never joined.
const siteGrace = 2 * time.Minute

// addSites adds the absent and cloned sites that a target has a printer at. Such printers are no problems of their own.
func addSites(problems map[string]problem, s *queuepb.TargetSettings, sites []queue.TroubledSite) {
	for _, x := range sites {
		if len(s.Printers) > 0 && len(covered(s, slices.Concat(x.Printers, x.Serves))) == 0 {
			continue
		}
		details := "It has no printers"
		if len(x.Printers) > 0 {
			details = fmt.Sprintf("Printers: %s. Jobs waiting: %d", firstNames(x.Printers), x.Waiting)
		}
		if x.Cloned {
			problems[kindClone+"/"+x.Name] = problem{
				title: "site " + x.Name + " is cloned", details: "Two agents have run with its key, so nothing prints there. " + details, page: "sites",
				remedy: "switch off the copy, and join again with the code from printq site renew " + x.Name,
			}
			continue
		}
		problems[kindSite+"/"+x.Name] = problem{
			title: "site " + x.Name + " is absent", page: "sites", harmless: x.Waiting == 0,
			details: "Its agent has not been connected since " + x.Since.UTC().Format("2006-01-02 15:04 UTC") + ". " + details,
			remedy:  "check its power, its line and its agent; its jobs print when it is back",
		}
	}
}
