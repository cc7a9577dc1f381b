package console

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// A roll is a label printer, as a person sees it.
type roll struct{ *emulator.JetDirect }

func (h *hospital) addRoll(ctx context.Context, name string) roll {
	r := roll{emulator.NewJetDirect(emulator.Options{HostStatus: true, PageTime: time.Millisecond})}
	h.add(ctx, name, "Labels "+name, "Ward 4", socketOf(h.T, r.JetDirect, "?status=zpl"))
	return r
}

// failAt cuts the power for a moment in the nth label from now.
func (r roll) failAt(n int) { r.DuringPage(n, func() { r.PowerOff(); r.PowerOn() }) }

// beds returns the letter of the bed on each complete label.
func (r roll) beds() (letters string) {
	for _, label := range r.Pages() {
		if _, text, _ := strings.Cut(string(label.Data), "^FDBed "); !label.Torn {
			letters += text[:1]
		}
	}
	return letters
}

// formats returns a label format for each bed, with further commands.
func formats(beds, commands string) (zpl string) {
	for _, bed := range beds {
		zpl += fmt.Sprintf("^XA^FDBed %c^FS%s^XZ", bed, commands)
	}
	return zpl
}

// tear adds a printer, and sends it a job of Ana's that is in doubt after a power cut in the nth label.
func (h *hospital) tear(ctx context.Context, b *browser, printer, zpl string, copies, n int) (roll, uint64) {
	r := h.addRoll(ctx, printer)
	r.failAt(n)
	id := evaluate[uint64](b, fmt.Sprintf(`fetch("/v1/printers/%s/jobs?name=Tubes&copies=%d", {method: "POST", body: new Blob([%q])})
		.then((answer) => answer.json()).then((job) => job.id)`, printer, copies, zpl))
	harness.Until(ctx, h.T, "the job is in doubt", func() bool { return h.job(ctx, id).Reason == "in-doubt" })
	return r, id
}

// answer presses an answer, and sends it without the wait.
func (b *browser) answer(text string) {
	b.t.Helper()
	b.reads(text)
	b.press(text)
	b.run(chromedp.Evaluate[chromedp.Void](`document.dispatchEvent(new Event("visibilitychange"))`))
}

func (b *browser) confirm() { b.run(pause, chromedp.Click(chromedp.CSS("dialog .ink"))) }

// answerTruthfully does what the question's words ask for, knowing only the paper. choice is for a batch that cannot go on.
func (b *browser) answerTruthfully(r roll, choice string) {
	b.t.Helper()
	b.reads("Look at the paper")
	words, there := b.text(), len(r.beds())
	var label int
	fmt.Sscanf(regexp.MustCompile(`is label \d+ there`).FindString(strings.Replace(words, "this label", "label 1", 1)), "is label %d", &label)
	switch {
	case strings.Contains(words, "how many labels") && strings.Contains(words, "count all of this job"):
		b.retype("[name=count]", fmt.Sprint(there))
		b.sees(".answer")
		if strings.Contains(b.text(), "print only as one batch") {
			b.answer(choice)
		} else {
			b.answer("Print the remaining")
		}
	case strings.Contains(words, "are all labels of batch"):
		b.answer("No, or I cannot tell")
	case label == 0:
		b.t.Fatalf("the question is not understood:\n%s", words)
	case label <= there:
		b.answer("Yes")
	default:
		b.answer("No")
	}
}

// A nurse who knows only the paper and the question loses no label.
func TestConsoleCountsLabels(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	serial := formats("a", "^FD1^SFd^FS^PQ5") + formats("b", "")
	for _, c := range []struct {
		name, zpl           string
		copies, torn        int
		choice, want, story string
	}{
		{"one", formats("a", "^PQ20"), 1, 2, "", strings.Repeat("a", 20), "Labels 2 to 20 sent to the printer"},
		{"several", formats("abc", "^PQ3"), 1, 5, "", "aaabbbccc", "Ana answered: 4 labels came out"},
		{"copies", formats("ab", "^PQ2"), 2, 6, "", "aabbaabb", "Labels 5 to 6 were in doubt"},
		{"alike", formats("a", ""), 4, 3, "", "aaaa", "Labels 3 to 4 sent to the printer"},
		{"again", serial, 1, 3, "Print the whole batch again", "aa" + "aaaaab", "2 labels came out; print the unfinished batch again"},
		{"skip", serial, 1, 3, "Leave out the rest", "aab", "except for what was left out"},
		{"stored", formats("ab", "^XFR:BAND.ZPL^FS"), 1, 2, "", "ab", "All of it was sent"},
	} {
		r, id := h.tear(ctx, b, c.name, c.zpl, c.copies, c.torn)
		b.open(fmt.Sprint("#/doubt/", id))
		b.answerTruthfully(r, c.choice)
		b.reads(fmt.Sprintf("Tubes (Job %d) has ended", id))
		if got := r.beds(); got != c.want {
			t.Fatalf("%s: the labels are %s, want %s", c.name, got, c.want)
		}
		b.open(fmt.Sprint("#/jobs/", id))
		b.reads(c.story)
	}
	b.countsThousands(ctx, h)
}

// countsThousands tries counts that need a remark.
func (b *browser) countsThousands(ctx context.Context, h *hospital) {
	r, id := h.tear(ctx, b, "east", formats("a", "^FD1^SFd^FS^PQ3")+formats("b", "^PQ2000")+formats("c", ""), 1, 9)
	b.open("#/")
	b.reads("How many labels came out?")
	b.open("#/jobs")
	b.reads("3 of 2,004")
	b.open("#/doubt")
	b.showsPictures(id, "piece=3", "piece=4", "piece=2004")
	b.reads("In doubt: labels 4 to 2,003")
	for typed, remark := range map[string]string{"2004": "At most 2,003 can have come out", "1.000": "Type digits only"} {
		b.retype("[name=count]", typed)
		b.reads(remark)
		b.lists(".answer")
	}
	b.retype("[name=count]", "8")
	b.reads("Then labels 9 to 2,004 print")
	b.usableAtAnyWidth("count")

	r.failAt(3)
	b.retype("[name=count]", "1")
	b.reads("There should be at least 3")
	b.answer("Print the remaining 2,003")
	b.reads("Tubes stopped in a batch that prints only as a whole")
	b.confirm()
	b.press("Open this question")
	b.reads("Expect 0 to 3")
	b.retype("[name=count]", "2")
	b.reads("Labels 1 to 3 print only as one batch, because the printer numbers them itself")
	b.usableAtAnyWidth("indivisible")

	r.DuringPage(5, r.PaperOut)
	b.answer("Print the whole batch again")
	harness.Until(ctx, h.T, "the first batch is out", func() bool { return h.job(ctx, id).Printed == 1 })
	b.open("#/printers/east") // it has its job from the stream
	b.reads("of 2,004")
}

// An answer goes to the question that the person has read, and the pages say only what came of it.
func TestConsoleAnswers(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	b.keepsQuestion(ctx, h)
	b.saysWhereTheRestIs(ctx, h)
	b.startsOver(ctx, h)
	b.movesQuestion(ctx, h)
	b.clean("all answers")
}

func (b *browser) keepsQuestion(ctx context.Context, h *hospital) {
	east, first := h.tear(ctx, b, "east", formats("abcdef", ""), 1, 2)
	_, second := h.tear(ctx, b, "west", formats("uvwxyz", ""), 1, 2)
	for i, page := range []string{"#/doubt", fmt.Sprint("#/doubt/", first)} {
		b.open(page)
		b.reads("Go to Labels east")
		east.failAt(2)
		h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/resolve", first), map[string]int{"came_out": i + 1}, nil)
		b.reads("administrator has answered this question")
		b.reads(fmt.Sprintf("Is label %d complete?", i+3))
		b.lists(".answer")
	}
	b.press("Open this question")
	b.answerTruthfully(east, "")
	b.reads(fmt.Sprintf("Tubes (Job %d) has ended", first))
	b.lists(".answer")
	b.usableAtAnyWidth("answered")
	b.run(chromedp.Reload())
	b.reads("Ana has answered this question")

	b.press("Open this question")
	b.press("Do not print the rest")
	b.reads("Labels 3 to 6 will not print. What is in doubt will not print again")
	b.confirm()
	b.reads(fmt.Sprintf("Tubes (Job %d) is canceled", second))
	if j := h.job(ctx, second); j.State != "canceled" || j.Printed != 1 || east.beds() != "abcdef" {
		b.t.Errorf("the first job has printed %s, and the second is %s after %d labels", east.beds(), j.State, j.Printed)
	}
	b.open(fmt.Sprint("#/jobs/", second))
	b.reads("Ana canceled it")
	b.lacks("answered", "All of it is printed", "All of it was sent")
}

func (b *browser) saysWhereTheRestIs(ctx context.Context, h *hospital) {
	dead, id := h.tear(ctx, b, "dead", formats("abcdef", ""), 1, 2)
	dead.PowerOff()
	spare := h.addRoll(ctx, "spare")
	h.Post(ctx, "/v1/printers/spare/pause")
	h.must(ctx, http.MethodPost, "/v1/printers/dead/redirect", api.Redirect{To: "spare"}, nil)
	b.open(fmt.Sprint("#/doubt/", id))
	b.reads("Go to Labels dead")
	b.answerTruthfully(dead, "")
	b.reads(fmt.Sprintf("The rest of Tubes (Job %d) has to wait", id))
	b.reads("printer is paused. Printer: Labels spare")
	spare.DuringPage(2, func() { spare.Hang(true) })
	h.Post(ctx, "/v1/printers/spare/resume")
	b.reads("Labels 2 to 6 print now")
	harness.Until(ctx, h.T, "two labels are out", func() bool { return len(spare.beds()) == 2 })
	spare.Hang(false)
	b.reads(fmt.Sprintf("Tubes (Job %d) has ended", id))
	if got := spare.beds(); got != "bcdef" {
		b.t.Errorf("the spare has printed %s", got)
	}
}

func (b *browser) movesQuestion(ctx context.Context, h *hospital) {
	other := h.addRoll(ctx, "other")
	broken, id := h.tear(ctx, b, "broken", formats("a", "^PQ20"), 1, 8)
	b.open(fmt.Sprint("#/jobs/", id))
	b.reads("Labels broken")
	b.press("Move")
	b.reads("There it resumes where it stopped")
	b.pickPrinter("Labels other")
	b.confirm()
	b.reads("Say what came out, and the rest prints on Labels other")
	b.open(fmt.Sprint("#/doubt/", id))
	b.reads("Go to Labels broken")
	b.answerTruthfully(broken, "")
	b.reads(fmt.Sprintf("Tubes (Job %d) has ended", id))
	if first, rest := len(broken.beds()), len(other.beds()); first != 7 || rest != 13 {
		b.t.Errorf("the printers have made %d and %d labels, want 7 and 13", first, rest)
	}
}

func (b *browser) startsOver(ctx context.Context, h *hospital) {
	for i, c := range []struct{ button, asks, want string }{{"Release", "To print: 2 labels", "abc"}, {"Start over", "That part will print twice", "aabc"}} {
		name := fmt.Sprint("held", i)
		r, id := h.tear(ctx, b, name, formats("abc", ""), 1, 2)
		h.Post(ctx, "/v1/printers/"+name+"/pause")
		h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/resolve", id), map[string]int{"came_out": 1}, nil)
		h.Post(ctx, fmt.Sprintf("/v1/jobs/%d/hold", id))
		h.Post(ctx, "/v1/printers/"+name+"/resume")
		b.open(fmt.Sprint("#/jobs/", id))
		b.reads("Release prints it from label 2")
		b.press(c.button)
		b.reads(c.asks)
		b.confirm()
		b.reads("All of it was sent")
		if got := r.beds(); got != c.want {
			b.t.Errorf("%s has printed %s, want %s", c.button, got, c.want)
		}
	}
}

// A job that was canceled part way is not simply called confirmed.
func TestConsoleOutputOfUnfinishedJob(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	h.add(ctx, "slow", "Slow", "Basement", "tray:"+filepath.ToSlash(filepath.Join(h.Dir, "tray-slow"))+"?delay=200ms")
	id := h.submitAs(ctx, "slow", "Menu", "Ana", []byte(strings.Repeat("page\f", 900)))
	harness.Until(ctx, t, "a page is out", func() bool { return h.job(ctx, id).Printed > 0 })
	h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", id), nil, nil)
	harness.Until(ctx, t, "the job is canceled", func() bool { return h.job(ctx, id).State == "canceled" })
	b.open(fmt.Sprint("#/jobs/", id))
	b.reads("Job details")
	if text := b.text(); !strings.Contains(text, fmt.Sprint(h.job(ctx, id).Printed, " of 900 confirmed")) {
		t.Errorf("the job's page says:\n%s", text)
	}
}
