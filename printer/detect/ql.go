package detect

import (
	"context"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"printq/internal/connect"
	"printq/printer/codec/dialect"
	"printq/printer/codec/ql"
	"printq/printer/codec/snmp"
	"printq/printer/device"
	"printq/queue"
)

// askQL asks a Brother printer for its model and roll. The device ID does not suffice, because a P-touch lists the same language.
func (s *survey) askQL(ctx context.Context) {
	if !strings.Contains(keyword(s.id.maker)+keyword(s.system), dialect.QL.Maker) {
		return
	}
	agent, _ := snmp.Take(s.host, url.Values{"snmp": {strconv.Itoa(int(s.ports.SNMP))}}, s.policy) // nil without a port
	if state := dialect.QL.StateIn(agent.Octets(ctx, "", dialect.QL.StateOID)); state != nil && state.QL.Model != "" {
		s.ql, s.model = state.QL, "Brother "+state.QL.Model
	}
}

// qlCandidate leaves the roll out of the URI, so that jobs take whichever is loaded.
func (s *survey) qlCandidate() candidate {
	c := candidate{uri: s.uri("socket", s.ports.Raw), class: queue.Blind, promise: device.PromiseWatched, languages: []string{dialect.QL.Name}, dpi: ql.DPI}
	c.option("status", dialect.QL.Name)
	if s.ports.SNMP != 161 || connect.IsLoopback(s.host) {
		c.option("snmp", strconv.Itoa(int(s.ports.SNMP)))
	}
	if s.atSite {
		c.class, c.promise = queue.Fenced, c.promise.BehindHead()
	}
	if s.ql.Roll.Known() {
		c.media = s.ql.Roll.Media()
		c.note(fmt.Sprintf("It has %v. Jobs take the size of the roll that is loaded.", s.ql.Roll))
	}
	return c
}
