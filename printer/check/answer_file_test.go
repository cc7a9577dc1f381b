package check

import (
	"context"
	"io"
	"strings"
	"testing"

	"printq/queue/queuepb"
)

// An answerFile supplies the answers, while its owner works the printer.
type answerFile struct {
	*owner
	lines []string
}

func (f *answerFile) Ask(ctx context.Context, q Question) (a Answer, err error) {
	if len(f.lines) == 0 {
		return a, io.EOF
	}
	if f.lines[0] != skip {
		f.obey(ctx, q)
	}
	a.Text, f.lines = f.lines[0], f.lines[1:]
	return a, nil
}

// These answers fit the questions of release 0.13. Do not adapt them to new questions.
func TestOldAnswerFiles(t *testing.T) {
	for _, c := range []struct {
		uri, lines string
		version    int
	}{
		{zebra, ",1,n,,,2,3 4,5 5,,,n,,6,,n,,7,,,8 9 9 10,,11,,", 1},
		{laser, "speed,1,no,skip,2 3,no,skip,skip,skip", 3},
		{epson, ",1,no,skip,2 3,skip,skip", 1},
		{tsc, ",1,no,skip,skip,skip", 1},
	} {
		withOwner(t, goodPrinters[c.uri], c.uri, func(t *testing.T, o *owner) {
			var result string
			o.printer.Finished = func(r *queuepb.CheckResult) { result = r.Result }
			file := &answerFile{o, strings.Split(c.lines, ",")}
			record, err := Run(t.Context(), o.printer, file)
			if err != nil || len(file.lines) > 0 || record.Version != c.version || result != "incomplete" {
				t.Errorf("%s: error %v, unused answers %q, version %d, result %q", c.uri, err, file.lines, record.Version, result)
			}
		})
	}
}

// A script that was written for release 0.13 may run on a terminal. Whatever it types at the offer, it gets the result of that release.
func TestOfferAtATerminal(t *testing.T) {
	const silence = "(nothing)"
	for _, typed := range []string{silence, "", "yes", "no", "skip", "2 3", "ALL"} {
		withOwner(t, goodPrinters[tsc], tsc, func(t *testing.T, o *owner) {
			o.says(askStart, OfferSteps)
			o.says(askPaperOut, skip)
			o.says(askOpen, skip)
			o.instead[askMore] = func(ctx context.Context) (string, error) {
				if typed == silence {
					<-ctx.Done()
				}
				return typed, ctx.Err()
			}
			record, err := o.run(t)
			all := typed == "ALL"
			if err != nil || (record.Version > firstVersion) != all || (len(record.step(stepRunOut).sent()) > 0) != all {
				t.Errorf("%q: error %v, version %d:\n%s", typed, err, record.Version, &o.heard)
			}
		})
	}
}
