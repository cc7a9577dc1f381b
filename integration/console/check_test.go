package console

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// A check of a printer is told in sentences, has no pages, and can only be canceled.
func TestConsolePrinterCheck(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	var check api.Check
	h.must(ctx, http.MethodPost, "/v1/printers/payslips/checks", api.CheckRequest{}, &check)
	waiting, leave := context.WithCancel(ctx)
	var command sync.WaitGroup
	defer command.Wait()
	defer leave()
	command.Go(func() { // a check ends when nobody asks for its next step
		path := fmt.Sprint("/v1/printers/payslips/checks/", check.Job.ID)
		for state := new(api.Check); !state.Ended && waiting.Err() == nil; {
			_, body, err := h.Do(waiting, &harness.Request{Method: http.MethodGet, Path: path, Query: url.Values{"after": {"1000"}}, Timeout: time.Minute})
			if err == nil {
				err = json.Unmarshal(body, state)
			}
			if err != nil && waiting.Err() == nil {
				t.Error(err)
				return
			}
		}
	})
	b.open(fmt.Sprint("#/jobs/", check.Job.ID))
	b.reads("started a check of Payslips")
	b.reads("The printer is being checked")
	offered := evaluate[[]string](b, `[...document.querySelectorAll("main button, main .sheet")].map((e) => e.textContent)`)
	if !slices.Equal(offered, []string{"Cancel"}) {
		t.Errorf("the page offers %q", offered)
	}
	b.usableAtAnyWidth("check")

	h.must(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", check.Job.ID), api.Cause{}, nil)
	b.reads("It was canceled")
	b.open("#/log")
	b.reads("started a check of Payslips")
	for state, want := range map[string]string{"completed": "The check of Payslips is finished", "aborted": "The check of Payslips ended early"} {
		if got := evaluate[string](b, fmt.Sprintf(`Promise.all([import("preact"), import("/console/audit/lines.js")]).then(([preact, lines]) => {
			const p = document.createElement("p");
			preact.render(lines.sentenceOf({ type: "checked", printer: "payslips", state: %q }), p);
			return p.textContent;
		})`, state)); got != want {
			t.Errorf("the end of a check reads %q, want %q", got, want)
		}
	}
}

// A new printer is not called ready before it has answered.
func TestConsoleNotCheckedYet(t *testing.T) {
	t.Parallel()
	ctx, b, h := atConsole(t)
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	h.add(ctx, "office", "Letters", "Ward 3", "ipp://"+silent.Addr().String()+"/ipp/print")
	b.reads("Not checked yet")
}

// A doubt at a printer that counts its labels says what to look for.
func TestConsoleLabelDoubts(t *testing.T) {
	t.Parallel()
	_, b, _ := atConsole(t)
	for code, want := range map[string]string{
		"labels-beyond":    "The printer counted too many labels. Some may have come out twice, from label 2 on.",
		"labels-cleared":   "Somebody may have pressed Cancel on the printer.",
		"labels-restarted": "The printer may have restarted while the document was printing.",
		"labels-short":     "The printer cannot say whether the document came out.",
	} {
		job := fmt.Sprintf(`{ format: "zpl", units: 3, copies: 1, in_doubt: { code: %q, copy: 1, from: 2 } }`, code)
		if got := evaluate[string](b, `import("/console/lib/words.js").then((words) => words.accident(`+job+`))`); got != want {
			t.Errorf("%s reads %q, want %q", code, got, want)
		}
	}
}
