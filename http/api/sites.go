package api

import "time"

// ProblemNoSite is the type of the problem that a site does not exist.
const ProblemNoSite = prefix + "no-site" // 404

// A Site is a place whose printers the members reach through an agent, which connects to them.
type Site struct {
	Name string `json:"name"`
	// State is one of these. More may be added.
	//
	//   - invited: no agent has joined yet.
	//   - connected: the leader has a tunnel to the agent.
	//   - connecting: it has none, for less than a minute so far.
	//   - absent: it has had none since AbsentSince.
	//   - cloned: two agents ran with one key. Both are refused until the site joins with a new code.
	//   - joined: connected or connecting, but the leader could not be asked which.
	State string    `json:"state"`
	Added time.Time `json:"added"`
	// Joined is when an agent last used a code.
	Joined time.Time `json:"joined,omitzero"`
	// CodeExpires is set while the newest code is unused. It may be in the past.
	CodeExpires time.Time `json:"code_expires,omitzero"`
	AbsentSince time.Time `json:"absent_since,omitzero"`
	// ConnectedSince, From and Software describe the leader's tunnel. From is the agent's address as the leader sees it, and
	// Software what the agent says its version is.
	ConnectedSince time.Time `json:"connected_since,omitzero"`
	From           string    `json:"from,omitempty"`
	Software       string    `json:"software,omitempty"`
	// System is the operating system of a connected agent, such as linux or windows.
	System string `json:"system,omitempty"`
	// Refusal says why the leader refuses the site's agent, and what to do. From and Software then describe that agent.
	Refusal string `json:"refusal,omitempty"`
	// Addresses are those of the newest code, unless they were the members' own.
	Addresses []string `json:"addresses,omitempty"`
	// Printers are the names of the printers that have a device at the site.
	Printers []string `json:"printers"`
	// WaitingJobs is the number of pending and stopped jobs that wait for those devices, also by an alias or a redirect. Nil means unknown.
	WaitingJobs *int `json:"waiting_jobs,omitempty"`
}

// Sites lists all sites by name.
type Sites struct {
	Sites []Site `json:"sites"`
}

// A NewSite is the body of POST /v1/sites.
type NewSite struct {
	Name string `json:"name"`
	SiteCodeRequest
}

// A SiteCodeRequest is the body of POST /v1/sites/{site}/renew.
type SiteCodeRequest struct {
	// Addresses are where the agent reaches the cluster: HOST:PORT, or http or https URLs. An empty list means the members' own
	// addresses, and the agent follows when members come and go. Nil means the same for a new site, and no change for a renewed one.
	Addresses []string `json:"addresses,omitzero"`
	// ExpiresIn is how long the code works, a duration. Default: 24h.
	ExpiresIn string `json:"expires_in,omitempty"`
	Cause
}

// A SiteCode lets one agent join as a site.
type SiteCode struct {
	Name string `json:"name"`
	// Code is the argument of printq site join. It is a secret, and no other response has it.
	Code    string    `json:"code"`
	Expires time.Time `json:"expires"`
	// Addresses are those in the code.
	Addresses []string `json:"addresses"`
}
