package api

// LogSettings say how long the members keep log lines, and what the lines say.
type LogSettings struct {
	// A line is deleted when it is older than Keep, a duration, or not among the newest Lines.
	Keep  string `json:"keep"`
	Lines uint64 `json:"lines"`
	// JobNames is false if new lines leave out the names of jobs, their idempotency keys, and the words of devices.
	JobNames bool `json:"job_names"`
}

// A LogChange is the body of POST /v1/log/settings. What it leaves out stays as it is.
type LogChange struct {
	Keep     string  `json:"keep,omitempty"`
	Lines    *uint64 `json:"lines,omitempty"`
	JobNames *bool   `json:"job_names,omitempty"`
	Cause
}
