package printers

import (
	"context"
	"sync"
	"time"

	"printq/http/api"
	"printq/http/sitehub"
	"printq/internal/winpath"
	"printq/printer/uri"
	"printq/queue"
)

// tunnelsTimeout is how long a check waits for the leader to report its tunnels.
const tunnelsTimeout = 2 * time.Second

// Tunnels returns the leader's tunnels by site. It may be nil.
type Tunnels func(context.Context) (map[string]sitehub.Connection, error)

// windowsSites returns a function that reports whether a site is connected from Windows. It asks the leader at most once.
func (t Tunnels) windowsSites(ctx context.Context) func(site string) bool {
	bySite := sync.OnceValue(func() map[string]sitehub.Connection {
		ctx, cancel := context.WithTimeout(ctx, tunnelsTimeout)
		defer cancel()
		bySite, _ := t(ctx) // only a warning depends on it
		return bySite
	})
	return func(site string) bool { return t != nil && bySite()[site].System == "windows" }
}

// windowsWarnings names the devices at which a Windows agent knows less than a Linux agent would.
func windowsWarnings(devices []string, onWindows func(site string) bool) (warnings []api.Warning) {
	for _, device := range devices {
		site := queue.SiteOf(device)
		if site == "" {
			continue
		}
		warn := func(code, message string) {
			warnings = append(warnings, api.Warning{Code: code, Message: "at " + uri.Base(device) + ", " + message})
		}
		path := winpath.OfURI(device)
		if winpath.IsUSB(path) {
			warn("windows-usb", "printq uses USB on Windows, which is experimental: test the printer with printq printer check")
		}
		switch answersPJL := uri.Get(device, "pjl") == "on"; {
		case uri.Get(device, "status") == "escpos" && winpath.IsPort(path) && !winpath.IsUSB(path):
			warn("power-on-notice", "turn on the printer's power-on notice, which is memory switch 1-1 on an Epson. "+
				"Without it, printq cannot always tell whether the printer has restarted, so a long receipt may be only sent")
		case uri.Has(device, "status"):
		case winpath.IsPort(path) && !answersPJL:
			warn("windows-only-sent", "jobs are only sent, and may complete although the printer is off or out of paper. "+useStatus)
		case uri.Scheme(device) != "socket" || !onWindows(site):
		case answersPJL:
			warn("windows-doubt", crashDoubt)
		default:
			warn("windows-only-sent", crashDoubt+". Unless the printer answers queries, "+
				"jobs are only sent, at about one label or page a second. If every job then takes 90 seconds, see the option waiteof in the manual. "+useStatus)
		}
	}
	return warnings
}

const (
	crashDoubt = "Windows cannot tell exactly what the printer has received, so a crash of the agent usually leaves the current job in doubt"
	useStatus  = "Run printq printer check to find out whether it can report its status"
)
