package printer

import (
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/document"
	"printq/printer/stream"
	"printq/queue"
	"printq/queue/queuepb"
)

// A restart has emptied the printer's memory, so labels that recall a stored format print nothing.
func TestContractLostFormatStopsTheQueue(t *testing.T) {
	t.Parallel()
	const recall, plain = "^XA^XFR:GONE.ZPL^FN1^FDa^FS^XZ", "^XA^FDa^FS^XZ"
	for name, c := range map[string]struct {
		jobs []string
		want string
	}{
		"in a row": {[]string{recall, recall, recall, plain}, "held held pending pending"},
		"apart":    {[]string{recall, plain, recall, plain}, "held completed held completed"},
	} {
		onModels(t, name, "count", func(x *route) {
			for _, doc := range c.jobs {
				x.submitZPL(doc)
			}
			time.Sleep(5 * time.Minute)
			x.mu.Lock()
			defer x.mu.Unlock()
			var states []string
			for id := range uint64(len(c.jobs)) {
				j, _ := x.state.Job(id+1, x.records)
				states = append(states, queue.JobState(j.State).String())
				if said := x.state.Waits(id + 1); j.InDoubt != nil && !strings.Contains(said, "(^XF) may be gone") {
					x.t.Errorf("job %d is explained as %q", id+1, said)
				}
			}
			if got := strings.Join(states, " "); got != c.want {
				x.t.Errorf("the jobs are %s, want %s", got, c.want)
			}
		}, func(printer string) (emulator.Options, stream.Options) {
			p := contractPrinters[printer]
			p.model.Thermal.LostFormats = true
			return p.model, p.options
		})
	}
}

func TestLabelsForAnotherResolution(t *testing.T) {
	t.Parallel()
	f := newFileTill(t, "speaks=zpl&dpi=300")
	for i, dpi := range []uint32{300, 203} {
		id, intake := uint64(i+1), &queuepb.Intake{Edition: queue.Edition(queue.Version), MadeForDpi: dpi}
		f.submitDocument(&queuepb.Submit{Printer: "p", Format: document.ZPL, Units: 1, Pages: 1, Copies: 1, Intake: intake}, "^XA^FDa^FS^XZ")
		f.sentAfter(t, id, "completed")
		if got, want := f.warningCodesOf(id), map[uint32]string{203: "resolution-differs"}[dpi]; got != want {
			t.Errorf("labels for %d dpi have the warnings %q, want %q", dpi, got, want)
		}
	}
}
