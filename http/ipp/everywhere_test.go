//go:build unix

package ipp

import (
	"context"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/cups"
)

// CUPS makes the PPD of a driverless queue from the printer's attributes. A default that is no choice there is replaced by
// Letter, or by the first tray.
func TestDriverlessQueueHasTheDefaults(t *testing.T) {
	program, err := cups.Find()
	if err != nil {
		notInstalled(t, err.Error())
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	scheduler, err := cups.New(ctx, program)
	if err != nil {
		t.Fatal(err)
	}
	defer scheduler.End()
	queues := 0
	for name, defaults := range map[string]string{
		"zpl": "PageSize=100x50mm ColorModel=Gray", "escpos": "PageSize=72x297mm", "ipp label": "ColorModel=Gray", "ps in color": "PageSize=A4 ColorModel=RGB",
		"pdf": "ColorModel=RGB", "ps": "ColorModel=RGB", "ps in black": "ColorModel=Gray",
		"offers": "PageSize=Letter InputSlot=Tray2 MediaType=StationeryLetterhead", "alias": "PageSize=Letter InputSlot=ByPassTray ColorModel=Gray",
		"ipp inkjet": "PageSize=A4 InputSlot=Main", "pool of ipp printers": "PageSize=A4",
	} {
		server := httptest.NewServer(handler(t, setups[name].node(t)))
		defer server.Close()
		queues++
		queue := fmt.Sprint("q", queues)
		if err := scheduler.AddDriverless(ctx, queue, strings.Replace(server.URL, "http", "ipp", 1)+"/ipp/print/office"); err != nil {
			t.Fatal(err)
		}
		data, err := os.ReadFile(filepath.Join(scheduler.Dir, "root", "ppd", queue+".ppd"))
		if err != nil {
			t.Fatal(err)
		}
		ppd := string(data)
		for _, m := range openUI.FindAllStringSubmatch(ppd, -1) {
			if choices, usual := ppdChoices(ppd, m[1]); !slices.Contains(choices, usual) {
				t.Errorf("%s: the default %s is %q, which is not among %q", name, m[1], usual, choices)
			}
		}
		if want := name == "zpl" || name == "ipp label" || name == "ipp inkjet"; strings.Contains(ppd, "*CustomPageSize True") != want {
			t.Errorf("%s: has custom sizes: %t, want %t", name, !want, want)
		}
		for _, want := range pairs(defaults) {
			if _, usual := ppdChoices(ppd, want.Name); usual != want.Value {
				t.Errorf("%s: the default %s is %q, want %q", name, want.Name, usual, want.Value)
			}
		}
	}
}
