package press

import (
	"net"
	"sync"
	"testing"

	"printq/integration/emulator"
)

// At is a Socket without accidents that serves a listener. It is for more printers than Socket has ports for.
func At(t *testing.T, name string, ln net.Listener, o emulator.Options) *Press {
	jet, addr := emulator.NewJetDirect(o), ln.Addr().String()
	var serving sync.WaitGroup
	serving.Go(func() { _ = jet.Serve(ln) }) // if it fails, pages are missing
	t.Cleanup(func() { jet.Close(); serving.Wait() })
	return &Press{
		Name: name, URI: "socket://" + addr, Pages: jet.Pages, Printer: jet,
		Rests: func() bool { return !jet.Connected() && servesAll(addr) && jet.Idle() },
	}
}
