package detect

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"time"

	"printq/printer/profile"
	"printq/printer/site/tunnel"
	"printq/queue"
)

// agentTimeout is above the time that a detection takes, and below that of a question to the leader.
const agentTimeout = 24 * time.Second

// Agents sends requests to the agents of sites, as sitehub.Hub does.
type Agents interface {
	RoundTrip(site string, r *http.Request) (*http.Response, error)
}

// A siteAddress is what a member asks the leader about.
type siteAddress struct {
	Site    string `json:"site"`
	Address string `json:"address"`
}

// askAgent has an address examined by the agent of its site. The leader neither looks it up nor dials it.
func (s *Service) askAgent(ctx context.Context, at siteAddress, inquiry *profile.Inquiry) (answer, error) {
	sites, _ := s.node.Sites()
	switch site := sites.ByName(at.Site); {
	case site == nil:
		return answer{Refusal: refusal(fmt.Sprintf("there is no site %.63q: printq site list shows the sites, and printq site add makes one", at.Site))}, nil
	case site.Key == nil:
		return answer{Absence: absence(fmt.Sprintf("site %s has not joined yet: run printq site join there first, or give the device's URI", at.Site))}, nil
	}
	var hosts map[string]string
	if inquiry == nil {
		devices, err := s.node.DevicesAt(at.Site)
		if err != nil {
			return answer{}, err
		}
		hosts = hostsOf(devices)
	}
	a, err := s.exchange(ctx, at.Site, siteQuestion{at.Address, slices.Sorted(maps.Keys(hosts)), inquiry, s.node.Access().Version()})
	if err == nil && a.Refusal != "" {
		return answer{Refusal: refusal(fmt.Sprintf("at site %s: %s", at.Site, clean(string(a.Refusal), maxSentences)))}, nil
	}
	if err == nil {
		a.Detection, err = s.vet(a.Detection, at, hosts)
	}
	if err != nil {
		return answer{Absence: absence(fmt.Sprintf("%s cannot be examined at site %s: %v", at.Address, at.Site, err))}, nil
	}
	return answer{Detection: a.Detection, Name: clean(a.Name, maxName), Unchanged: a.Unchanged, Busy: a.Busy, OwnAddress: a.OwnAddress}, nil
}

// hostsOf returns devices with only as much of their URIs as an agent needs to leave them alone.
func hostsOf(devices map[string]string) map[string]string {
	hosts := map[string]string{}
	for uri, printer := range devices {
		if u, err := url.Parse(uri); err == nil && u.Host != "" {
			hosts[(&url.URL{Scheme: u.Scheme, Host: u.Host}).String()] = printer
		}
	}
	return hosts
}

func (s *Service) exchange(ctx context.Context, site string, q siteQuestion) (a answer, err error) {
	ctx, cancel := context.WithTimeout(ctx, agentTimeout)
	defer cancel()
	question, _ := json.Marshal(q) // it has only texts
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+tunnel.Host+AgentPath, bytes.NewReader(question))
	if err != nil {
		return a, err
	}
	response, err := s.agents.RoundTrip(site, r)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return a, errors.New("its agent does not answer: try again, or give the device's URI")
	case err != nil:
		return a, fmt.Errorf("its agent is not connected: see printq site show %s, or give the device's URI", site)
	case response.StatusCode != http.StatusOK:
		return a, tunnel.ResponseError(response)
	}
	defer response.Body.Close()
	if err := json.NewDecoder(io.LimitReader(response.Body, maxMessage)).Decode(&a); err != nil {
		return a, errors.New("the answer of its agent is cut off, too long or malformed: try again")
	}
	return a, nil
}

// An absence says why a site has given no answer that can be used. It is a queue.ErrState.
type absence string

func (a absence) Error() string { return string(a) }
func (a absence) Unwrap() error { return queue.ErrState }
