package prepare

import (
	"fmt"
	"testing"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/language"
	"printq/queue"
)

// The rise of a rendered unit is predicted without rendering. TestCutAndDrawer shows that these are the units that end with a cut.
func TestRisesOfRenderedReceipts(t *testing.T) {
	for _, c := range []struct{ format, cut, want string }{
		{document.ESCPOS, "", "[0 1 0 1]"},
		{document.ESCPOS, "page", "[1 1 1 1]"},
		{document.ESCPOS, "none", "[0 0 0 0]"},
		{language.Star, "none", "[1 1 1 1]"},
	} {
		w := &queue.Work{Units: 2, Copies: 2, Edition: queue.Edition(queue.Version), Options: map[string]string{"cut": c.cut}}
		q := &Request{Work: w, Drawing: &device.Drawing{}}
		q.Drawing.Cut = true
		rise := new(Reader).Rises(t.Context(), q, c.format)
		if got := fmt.Sprint([]int{rise(1), rise(2), rise(3), rise(4)}); got != c.want {
			t.Errorf("%s with cut=%s: %s, want %s", c.format, c.cut, got, c.want)
		}
	}
}
