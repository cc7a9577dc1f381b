//go:build !linux

package reach

import "net/netip"

const halfOpen = false

func withholdAck(uintptr) {}

func knock(from, to netip.AddrPort, device string) {}
