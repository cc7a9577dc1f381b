package agent

import (
	"context"
	"fmt"
	"net/http"

	"printq/internal/texts"
	"printq/printer/device"
	"printq/queue"
)

// protocol is the value of State.Protocol.
const protocol = 1

// checkRelease refuses a print agent that is older than queue.OldestRelease, because it would ignore newer options of jobs. Release 0.N
// has cluster version N. The agent of a site is checked when it connects.
func (d *Device) checkRelease(ctx context.Context, answer *State) error {
	if d.site != nil || answer.Protocol >= protocol {
		return nil
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, d.base+"/v1/status", nil)
	if err != nil {
		return fmt.Errorf("ask the print agent: %w", err)
	}
	var status Status
	if err := d.do(r, &status); err != nil {
		return err
	}
	var minor int
	if _, err := fmt.Sscanf(status.Version, "0.%d", &minor); err == nil && minor >= queue.OldestVersion {
		return nil
	}
	return &device.Trouble{Reason: "other", Detail: fmt.Sprintf(
		"the print agent at %s has printq %q, and the cluster needs %s or later: upgrade printq on that computer, and restart printq head",
		r.URL.Host, texts.ClipLine(status.Version, maxWord), queue.OldestRelease)}
}
