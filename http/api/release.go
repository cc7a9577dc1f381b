package api

// Release is the body of POST /v1/jobs/{id}/release.
type Release struct {
	// At is the printer at which a job that waits for its owner is to come out. Such a job needs it, and no other job takes it.
	// The caller must be allowed to print there, and must own the job unless the job is at that printer already.
	At string `json:"at,omitempty"`
	// StartOver prints the job from its beginning. Without it, the job continues after what is out.
	StartOver bool `json:"start_over,omitempty"`
	Cause
}

// A Sign is the answer of GET /v1/printers/{printer}/sign: the QR code that opens the printer's release page.
type Sign struct {
	// URL is what the code says.
	URL string `json:"url"`
	// Modules are the rows of the code, without its quiet zone. 1 is dark, and 0 is light.
	Modules []string `json:"modules"`
}
