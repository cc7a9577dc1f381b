package printer

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/testsize"
	"printq/printer/agent"
	"printq/printer/codec/escpos"
	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/reach"
	"printq/printer/render/rendertest"
	"printq/printer/stream"
	"printq/queue"
	"printq/queue/queuepb"
)

// Each job has two copies of two pages. In the last job, the roll ends with the first page, and the log's clock advances by a minute.
func TestCutAndDrawer(t *testing.T) {
	t.Parallel()
	testsize.NeedFull(t, "it prints in real time")
	for query, model := range map[string]emulator.Options{
		"status=escpos&speaks=escpos": emulator.EpsonTMT88V, "status=escpos&speaks=escpos&confirm=off": emulator.EpsonTMT88V,
		"status=star&speaks=star": emulator.StarTSP143, "status=star&speaks=starprnt": emulator.StarMCPrint3,
	} {
		for _, way := range []string{direct, atShop} {
			t.Run(query+"/"+way, func(t *testing.T) {
				model.PageTime = time.Millisecond
				p := emulator.NewJetDirect(model)
				t.Cleanup(func() { p.Close() })
				address, err := p.Start()
				if err != nil {
					t.Fatal(err)
				}
				uri := "socket://" + address + "?" + query
				d, err := Opener{Policy: reach.Unlimited()}.Open(uri)
				if err != nil {
					t.Fatal(err)
				}
				if local := d.(*stream.Device); way == atShop {
					open := func(string) (device.Stream, error) { return local, nil }
					a, err := agent.NewServer("", agent.Options{Dir: t.TempDir(), Printer: local, URI: uri, Open: open})
					if err != nil {
						t.Fatal(err)
					}
					t.Cleanup(func() { a.Close() })
					d = agent.AtSite(agent.Site{Name: "shop", Agent: directLine{a}, URI: uri, Describe: local.Describe})
				}
				l := printAs(t, uri, d, Options{Renderer: rendertest.Borrow(t), Dir: t.TempDir()})
				for i, c := range []struct{ options, cuts, drawers string }{
					{"finishings=3", "-x-x", "[]"},
					{"cash-drawer=2", "-x-x", "[2]"},
					{"cash-drawer=1 cut=none", "----", "[2 1]"},
					{"cash-drawer=none cut=page", "xxxx", "[2 1]"},
					{"cash-drawer=1", "-x-x", "[2 1 1]"},
				} {
					if i == 4 {
						p.AfterPages(1, func() {
							p.PaperOut()
							l.advanceClock(time.Minute)
							time.AfterFunc(100*time.Millisecond, p.PaperIn)
						})
					}
					l.submitNew(queue.Edition(queue.Version), document.PDF, rendertest.Coded(1, 2), 1, 2, c.options)
					await(t, func() string {
						l.mu.Lock()
						defer l.mu.Unlock()
						j, _ := l.state.Job(uint64(i+1), l.records)
						return fmt.Sprint(queue.JobState(j.State), " ", len(p.Pages()))
					}, fmt.Sprint("completed ", 4*i+4))
					var cuts string
					for _, page := range p.Pages()[4*i:] {
						cut := bytes.HasSuffix(page.Data, []byte(emulator.StarCut)) || bytes.HasSuffix(page.Data, []byte(escpos.Cut))
						cuts += map[bool]string{true: "x", false: "-"}[cut]
					}
					if drawers, warnings := fmt.Sprint(p.Drawers()), l.warningCodesOf(uint64(i+1)); cuts != c.cuts || drawers != c.drawers || warnings != "content-scaled" {
						t.Errorf("%s: cuts %s, drawers %s, warnings %q", c.options, cuts, drawers, warnings)
					}
				}
			})
		}
	}
}

// advanceClock commits an entry from the future. The log's clock never goes back.
func (l *fakeLog) advanceClock(d time.Duration) {
	c := &queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: 1}}} // it has ended
	l.mu.Lock()
	defer l.mu.Unlock()
	l.commit(queue.Pack(time.Now().Add(d).UnixNano(), []queue.Packed{{Head: queue.Encode(c)}}))
}
