package api

// A Submission is the body of POST /v1/printers/{printer}/jobs:json. It has either Content or Text. The other fields are the
// parameters of a submit.
type Submission struct {
	// Content is the document. In JSON it is in base64.
	Content []byte `json:"content,omitempty"`
	// Text is a document that is text, such as ZPL. It is printed in UTF-8.
	Text       string            `json:"text,omitempty"`
	Name       string            `json:"name,omitempty"`
	User       string            `json:"user,omitempty"`
	Format     string            `json:"format,omitempty"`
	Copies     *int              `json:"copies,omitempty"`
	Priority   *int              `json:"priority,omitempty"`
	Hold       bool              `json:"hold,omitempty"`
	TTL        string            `json:"ttl,omitempty"`
	Durability string            `json:"durability,omitempty"`
	Options    map[string]string `json:"options,omitempty"`
}

// Settled reports whether a job with this state and reason has ended, or is held until a person decides.
func Settled(state, reason string) bool {
	return Ended(state) || state == "held" && reason != "job-incoming"
}
