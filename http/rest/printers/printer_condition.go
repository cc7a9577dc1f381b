package printers

import (
	nethttp "net/http"
	"strings"

	"printq/http/rest/call"
	"printq/internal/texts"
	"printq/queue"
	"printq/queue/queuepb"
)

// entityTag matches one element of If-Match (RFC 9110 §8.8.3).
var entityTag = texts.LazyRegexp(`^(W/)?"([!#-~]{0,128})"$`)

// maxTags is the number of entity tags that If-Match may list.
const maxTags = 16

// conditionOf returns the condition of a request that changes a printer; nil if it has none.
func conditionOf(r *nethttp.Request) (*queuepb.Precondition, error) {
	match, noneMatch := r.Header.Values("If-Match"), r.Header.Values("If-None-Match")
	if match == nil && noneMatch == nil {
		return nil, nil
	}
	list := strings.Join(match, ",")
	c := &queuepb.Precondition{Exists: match != nil, Absent: noneMatch != nil}
	switch {
	case c.Absent && strings.Join(noneMatch, ",") != "*":
		return nil, call.Invalid("If-None-Match must be *, which means that the printer does not exist yet")
	case match == nil || list == "*":
		return c, nil
	case strings.Count(list, ",") >= maxTags:
		return nil, call.Invalid("If-Match may list at most %d entity tags", maxTags)
	}
	for element := range strings.SplitSeq(list, ",") {
		m := entityTag().FindStringSubmatch(strings.TrimSpace(element))
		if m == nil {
			return nil, call.Invalid("If-Match must be * or the printer's ETag with its quotes, got %.64q", element)
		}
		c.Tags = append(c.Tags, m[1]+m[2]) // a weak tag keeps its W/, so it matches nothing (§13.1.1)
	}
	return c, nil
}

// unchanged returns the condition that a printer is still old. Nil means that the printer does not exist.
func unchanged(old *queue.Printer) *queuepb.Precondition {
	if old == nil {
		return &queuepb.Precondition{Absent: true}
	}
	return &queuepb.Precondition{Tags: []string{queue.TagOf(old)}}
}
