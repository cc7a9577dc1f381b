package oidc

import "time"

// Age makes the result of discovery older, or younger if by is negative.
func (p *Provider) Age(by time.Duration) { p.discovery.ended = p.discovery.ended.Add(-by) }
