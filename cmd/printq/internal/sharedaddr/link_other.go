//go:build !linux

package sharedaddr

import (
	"errors"
	"net"
	"net/netip"
)

type link struct{ subnet netip.Prefix }

func openLink(netip.Addr) (*link, error) { return nil, errors.New("a shared address needs Linux") }

func (*link) renew(bool) error     { return errors.ErrUnsupported }
func (*link) remove() error        { return errors.ErrUnsupported }
func (*link) probe() (bool, error) { return false, errors.ErrUnsupported }
func (*link) close()               {}

// KeepAnswering does nothing.
func KeepAnswering(net.Listener) {}
