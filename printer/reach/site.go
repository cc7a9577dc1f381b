package reach

import (
	"context"
	"fmt"
	"net"
	"time"
)

// A Forward has the agent of a site call [Policy.DialFrom] on its own policy, and returns a connection that leads there.
type Forward func(ctx context.Context, from Ports, address string, timeout time.Duration) (net.Conn, error)

// At returns the policy for devices at a site. Their connections are made by forward, so the site decides which addresses they may have. Their
// files and passwords are still this member's.
func (p *Policy) At(site string, forward Forward) *Policy {
	return &Policy{o: p.o, unlimited: p.unlimited, site: site, forward: forward}
}

// Command returns the command whose flags have made the policy.
func (p *Policy) Command() string {
	if p.o.Agent {
		return "printq site run"
	}
	return "printq serve"
}

// forbid returns an ErrForbidden with a reason.
func (p *Policy) forbid(format string, values ...any) error {
	forbidden := ErrForbidden
	if p.o.Agent {
		forbidden = forbiddenAtSite{}
	}
	return fmt.Errorf("%w: %s", forbidden, fmt.Sprintf(format, values...))
}

// forbiddenAtSite is ErrForbidden in the words of an agent.
type forbiddenAtSite struct{}

func (forbiddenAtSite) Error() string { return "out of reach of the site's agent" }
func (forbiddenAtSite) Unwrap() error { return ErrForbidden }
