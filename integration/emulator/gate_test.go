package emulator

import "testing"

// Among 400 ports of 8,000, chance alone would give some out twice.
func TestPrinterThatIsOffKeepsItsPort(t *testing.T) {
	taken := map[string]bool{}
	for range 400 {
		p := NewJetDirect(Options{})
		addr, err := p.Start()
		if err != nil {
			t.Fatal(err)
		}
		defer p.Close()
		if p.PowerOff(); taken[addr] {
			t.Fatalf("two printers have the address %s", addr)
		}
		taken[addr] = true
	}
}
