package detect

import (
	"encoding/json"
	"fmt"
	"net/http"

	"printq/printer/profile"
)

// AgentPath is where the agent of a site takes a siteQuestion by POST.
const AgentPath = "/v1/detect"

const (
	// maxMessage is the size of the largest question or answer, in bytes.
	maxMessage = 256 << 10
	// maxAtAgent is how many addresses an agent examines at a time. Others wait.
	maxAtAgent = maxRunning
)

// A siteQuestion is what the leader asks an agent. Agents are upgraded late, so fields are only added, here and in answer.
type siteQuestion struct {
	Address string `json:"address"`
	// Devices are those of this site, as SCHEME://HOST[:PORT]. The agent names one of them as UsedBy.
	Devices []string `json:"devices,omitempty"`
	// Inquiry is set if the address is that of a device of the cluster. An agent of 0.16 ignores it, and examines the address.
	Inquiry *profile.Inquiry `json:"inquiry,omitempty"`
	// Version is the cluster's. Without it, an agent of 0.16 would propose only the URIs of the first release.
	Version uint32 `json:"version,omitempty"`
}

// AgentHandler returns the handler for AgentPath.
func (d *Detector) AgentHandler() http.Handler {
	running := make(chan struct{}, maxAtAgent)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var q siteQuestion
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxMessage)).Decode(&q); err != nil {
			http.Error(w, fmt.Sprintf("read the request: %v", err), http.StatusBadRequest)
			return
		}
		select {
		case running <- struct{}{}:
			defer func() { <-running }()
		case <-r.Context().Done():
			return
		}
		if q.Inquiry != nil {
			_ = json.NewEncoder(w).Encode(d.inquire(r.Context(), *q.Inquiry))
			return
		}
		devices := map[string]string{}
		for _, uri := range q.Devices {
			devices[uri] = uri
		}
		_ = json.NewEncoder(w).Encode(answerOf(d.Detect(r.Context(), q.Address, devices))) // the leader notices what is missing
	})
}
