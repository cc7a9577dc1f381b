package socket

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/printer/device"
	formats "printq/printer/document"
	"printq/printer/stream"
)

func TestLabelPrinterIgnoresHostStatus(t *testing.T) {
	model, o := emulator.ZebraZD420, stream.Options{PJL: stream.Off, HostStatus: true}
	model.PrintMode = "K"
	inVirtualTime(t, "when opened", model, o, func(t *testing.T, j *jet) {
		j.PaperOut()
		_, err := j.device.Open(t.Context(), device.Opening{})
		if trouble, ok := errors.AsType[*device.Trouble](err); !ok || trouble.Reason != "media-empty" {
			t.Error(err)
		}
	})
	inVirtualTime(t, "before and after a label", model, o, func(t *testing.T, j *jet) {
		job := textJob(1, 3)
		job.Format, j.text = formats.ZPL, func(int) string { return "^XA^FDx^FS^XZ" }
		j.afterReady = j.PaperOut
		time.AfterFunc(time.Minute, j.PaperIn)
		j.AfterPages(2, j.OpenCover)
		time.AfterFunc(2*time.Minute, j.CloseCover)
		if sent, err := j.print(t.Context(), job); err != nil || sent.Out != 3 || len(j.Pages()) != 3 {
			t.Errorf("%+v, %v, %d labels", sent, err, len(j.Pages()))
		}
		var reasons []string
		for len(j.wait) > 0 {
			reasons = append(reasons, <-j.wait)
		}
		if got, want := fmt.Sprintf("%q", reasons), `["media-empty" "" "cover-open" ""]`; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
	model.NoErrorStatus = true
	inVirtualTime(t, "without ~HQES", model, o, func(t *testing.T, j *jet) {
		j.PaperOut()
		if _, err := j.device.Open(t.Context(), device.Opening{}); !strings.Contains(fmt.Sprint(err), "labels or ribbon, or its print head") {
			t.Error(err)
		}
	})
}
