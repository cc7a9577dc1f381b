package printers

import (
	nethttp "net/http"
	"net/netip"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/queue/queuepb"
)

// allowNetwork lets clients of a network print at a printer without an access token, or no longer.
func (h *Handler) allowNetwork(w *call.Response, r *nethttp.Request) error {
	var body api.AllowNetwork
	return h.actPrinter(w, r, &body, &body.Cause, func(name string, c *queuepb.Cause) (*queuepb.Command, error) {
		network := prefixOf(body.Network)
		return &queuepb.Command{Body: &queuepb.Command_AllowNetwork{
			AllowNetwork: &queuepb.AllowNetwork{Printer: name, Network: network, End: body.End, Plain: body.Plain, Cause: c},
		}}, call.CheckText("network", network)
	})
}

// prefixOf returns a network as it is written, or the network that has only the given address.
func prefixOf(network string) string {
	if addr, err := netip.ParseAddr(network); err == nil {
		return netip.PrefixFrom(addr.Unmap().WithZone(""), addr.Unmap().BitLen()).String()
	}
	return network
}
