package check

import (
	"bytes"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
)

func TestSpeedShowsTheMechanics(t *testing.T) {
	labels, pages := emulator.ZebraZT410, goodPrinters[laser]
	labels.PageTime, labels.Mechanics = time.Second, emulator.Mechanics{StartTime: time.Second}
	pages.Mechanics = emulator.Mechanics{PathTime: 6 * time.Second, StartTime: 2 * time.Second}
	postScript := pages
	postScript.Languages = []string{"POSTSCRIPT"}
	postScript.Pages = func(doc []byte) [][]byte {
		pages := bytes.Split(doc, []byte("showpage"))
		return pages[:len(pages)-1]
	}
	for _, c := range []struct {
		uri, skip, promise string
		options            options
		single, paced      float64
	}{
		{zebra, "", "counted", labels, 2, 1},
		{zebra, askUnplug, "watched", labels, 2, 1},
		{laser, "", "counted", pages, 8, 4},
		{laser, "", "counted", postScript, 8, 4 + (15+4)/9.0}, // the emulator awaits the end of PostScript: a late start, and one stop
		{laser, askUnplug, "", pages, 0, 0},
	} {
		withOwner(t, c.options, c.uri, func(t *testing.T, o *owner) {
			o.says(askStart, "speed all")
			o.says(c.skip, "skip")
			record, err := o.run(t)
			if err != nil {
				t.Fatal(err)
			}
			var file bytes.Buffer
			record.Write(&file)
			if record, err = Read(&file); err != nil {
				t.Fatal(err)
			}
			v := Judge(record)
			f := v.Findings[len(v.Findings)-1]
			var single, all, paced float64
			_, figures, _ := strings.Cut(f.Text, "takes ")
			fmt.Sscanf(figures, "%f s. With the window, 10 take %f s: %f", &single, &all, &paced)
			if f.Topic != topicSpeed || v.Promise != c.promise || math.Abs(single-c.single) > 0.5 || math.Abs(paced-c.paced) > 0.05 {
				t.Errorf("%s, %s: %+v\n%s", c.uri, v.Promise, f, o.heard.String()[o.heard.Len()-300:])
			}
		})
	}
}
