package api

import "time"

// Usage is the response to GET /v1/usage: what was printed in a period.
type Usage struct {
	// Since is inclusive, and Until exclusive.
	Since time.Time `json:"since"`
	Until time.Time `json:"until"`
	// By says what the rows are: user, printer, location, site, account or day.
	By string `json:"by"`
	// Complete is false if the log lacks a part of the period. Gaps lists those parts.
	Complete bool       `json:"complete"`
	Gaps     []UsageGap `json:"gaps,omitempty"`
	// CoveredFrom is the end of the last gap, or Since if there is none. It is zero if the cluster does not count yet.
	CoveredFrom time.Time `json:"covered_from,omitzero"`
	// Scope says whose jobs the caller may know of: "all", "printers" for those of some printers and its own, or "own".
	Scope string     `json:"scope"`
	Rows  []UsageRow `json:"rows"`
	// Other has the amounts that found no room in Rows; nil: all did.
	Other *UsageAmounts `json:"other,omitempty"`
	Total UsageAmounts  `json:"total"`
	// Days has each day of the period, oldest first.
	Days []UsageRow `json:"days"`
}

// A UsageGap is a time for which the log cannot say what was printed.
type UsageGap struct {
	// Reason is "trimmed" (the lines are no longer kept), "upgrade" (the cluster did not count yet) or "restore".
	Reason string `json:"reason"`
	// Zero means no limit.
	Since time.Time `json:"since,omitzero"`
	Until time.Time `json:"until,omitzero"`
}

// A UsageRow has the amounts of one user, printer, location, site, account or day.
type UsageRow struct {
	// Key identifies the row, and works as a filter. It is empty for jobs without a user, location or account.
	Key string `json:"key"`
	// Name is what to show. Login is a person's user name.
	Name  string `json:"name"`
	Login string `json:"login,omitempty"`
	// Unverified marks a user name that clients have only claimed.
	Unverified bool `json:"unverified,omitempty"`
	UsageAmounts
}

// UsageAmounts are the sums of a usage report.
type UsageAmounts struct {
	// Jobs counts the jobs that ended, also those of which nothing came out.
	Jobs   uint64 `json:"jobs"`
	Sides  uint64 `json:"sides"`
	Labels uint64 `json:"labels"`
	Sheets uint64 `json:"sheets"`
	// Confirmed and Sent divide the sides and labels into those that are known to have come out, and those that were only sent.
	Confirmed uint64 `json:"confirmed"`
	Sent      uint64 `json:"sent"`
	// Unknown counts the jobs whose pages cannot be counted.
	Unknown uint64 `json:"unknown"`
	// Reprints counts the jobs that printed the document of another again.
	Reprints uint64 `json:"reprints"`
	// Doubts counts how often a job was in doubt.
	Doubts uint64 `json:"doubts"`
}
