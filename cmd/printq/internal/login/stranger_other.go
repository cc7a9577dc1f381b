//go:build !linux

package login

import "net/netip"

func serverOwners(client, server netip.AddrPort) []int { return nil }
