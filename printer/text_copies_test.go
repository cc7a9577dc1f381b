package printer

import (
	"bytes"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/document"
	"printq/printer/stream"
)

const threeTextPages = "<a>\r\n\f<b>\r\n\f<c>\r\n\f"

func TestCopiesOfTextAreOneSided(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		device           stream.Options
		options, command string
	}{
		"PJL":                   {withPJL, "", "SET DUPLEX = OFF"},
		"PJL, one-sided":        {withPJL, "sides=one-sided", "SET DUPLEX = OFF"},
		"PJL, sides ignored":    {stream.Options{PJL: stream.OneWay}, "sides=two-sided-long-edge", "SET DUPLEX = OFF"},
		"PJL without an answer": {stream.Options{PJL: stream.OneWay}, "", "SET DUPLEX = OFF"},
		"PCL":                   {stream.Options{PJL: stream.Off, Speaks: []string{"pcl"}}, "", "\x1b&l0S"},
	} {
		for _, way := range []string{direct, behindHead, atShop} {
			t.Run(name+"/"+way, func(t *testing.T) {
				onWay(t, way, emulator.Options{}, c.device, func(x *route) {
					var mu sync.Mutex // guards sent
					var sent string
					x.onWrite.Store(new(func(data string) string {
						mu.Lock()
						defer mu.Unlock()
						sent += data
						return data
					}))
					x.submitNew(setsEdition, document.Text, []byte(threeTextPages), 3, 2, c.options)
					time.Sleep(time.Minute)
					x.want(6, "completed")
					mu.Lock()
					defer mu.Unlock()
					if before, _, _ := strings.Cut(sent, "<a>"); !strings.Contains(before, c.command) || strings.Contains(sent, "DUPLEX = ON") {
						x.t.Errorf("want %q before the text, got %q", c.command, sent)
					}
				})
			})
		}
	}
}

func TestCopiesOfTextAtDuplexIPPPrinter(t *testing.T) {
	t.Parallel()
	for _, says := range []string{"", "copies-supported=1"} {
		for _, blind := range []bool{false, true} {
			x := newIPPRig(t, nil, emulator.IPPOptions{Describe: saying("sides-default=two-sided-long-edge " + says), NoCreateJob: blind})
			x.submitNew(setsEdition, document.Text, []byte(threeTextPages), 3, 2, "")
			await(t, func() string { return fmt.Sprint(len(x.emulated.Pages())) }, "6")
			pages := x.emulated.Pages()
			if !bytes.HasPrefix(pages[3].Data, []byte("<a>")) || pages[2].Sheet == pages[3].Sheet {
				t.Errorf("%q, blind %t: the second copy does not begin a sheet", says, blind)
			}
			if says == "" && pages[0].Sheet != pages[1].Sheet {
				t.Errorf("blind %t: a printer that makes the copies must keep its default", blind)
			}
		}
	}
}
