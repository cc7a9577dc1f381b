package printers

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

func TestOnlyATerminalIsOfferedAllSteps(t *testing.T) {
	terminal, err := os.Open("/dev/ptmx")
	if err != nil {
		t.Skip(err)
	}
	defer terminal.Close()
	answers := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var a api.CheckAnswer
		json.NewDecoder(r.Body).Decode(&a)
		answers <- a.Text
		w.Header().Set("Content-Type", "application/json")
		io.WriteString(w, "{}")
	}))
	defer server.Close()
	member, err := client.New(server.URL, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		stdin         io.Reader
		choices, want string
	}{
		"terminal":     {terminal, "done speed all offer", "speed offer"},
		"older leader": {terminal, "done speed", "speed"},
		"answer file":  {strings.NewReader(""), "done speed all offer", "speed"},
	} {
		talk := checkTalk{app: &cli.App{Stdin: c.stdin}, client: member, open: &api.CheckStep{Choices: strings.Fields(c.choices)}}
		if err := talk.answer(t.Context(), "speed"); err != nil {
			t.Fatal(err)
		}
		if got := <-answers; got != c.want {
			t.Errorf("%s: sent %q, want %q", name, got, c.want)
		}
	}
}
