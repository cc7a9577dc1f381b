package queue

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"printq/queue/queuepb"
)

// promoteAlias lets an alias and its base change places. It consists of ordinary changes of settings and redirects. They are one
// command so that the devices always belong to exactly one printer, and no name is ever without them. No job changes its printer.
func (t *transition) promoteAlias(m *queuepb.PromoteAlias) error {
	p := t.printers[m.Name]
	switch {
	case p == nil:
		return refuse("no-printer", m.Name)
	case p.base == nil:
		return nil // a repeat
	}
	base := p.base
	if err := t.checkPromotion(p); err != nil {
		return err
	}
	uris := map[address]string{}
	for _, d := range base.devices {
		uris[d.address] = d.Uri
	}
	route := func(x *printer, aliasOf string, devices []string, uris map[address]string) {
		s := proto.CloneOf(x.Settings)
		s.AliasOf, s.Devices = aliasOf, devices
		t.storeSettings(x, s, uris, false, m.Cause)
	}
	devices := base.Settings.Devices
	// What follows was checked above, so it cannot be refused.
	route(p, "", nil, nil)
	for _, x := range slices.Clone(base.redirected) { // first: one of them may also be an alias, and cannot be redirected to its base
		_ = t.redirect(&queuepb.RedirectPrinter{Name: x.Name, To: p.Name, Cause: m.Cause})
	}
	for _, x := range slices.Clone(base.aliases) {
		route(x, p.Name, nil, nil)
	}
	route(base, p.Name, nil, nil)
	route(p, "", devices, uris)
	if base.Paused { // the pause stays with the devices
		_ = t.pause(p.Name, true, m.Cause)
		_ = t.pause(base.Name, false, m.Cause)
	}
	return nil
}

// checkPromotion checks that nothing is lost with the records of the base's devices, and that all routes can be changed.
func (t *transition) checkPromotion(p *printer) error {
	for _, x := range []*printer{p, p.base} {
		if x.target != nil {
			return refuse("promote-redirected", x.Name)
		}
	}
	for _, x := range append([]*printer{p}, p.base.redirected...) {
		if name := t.Route(x.Name).ToAdopt; name != "" {
			return refuse("promote-unadopted", name)
		}
	}
	return t.checkRemoval(p.base, nil)
}
