package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

func TestWaitForAttention(t *testing.T) {
	for last, want := range map[string]error{
		`"state":"pending","needs_attention":true`: ErrNeedsPerson, `"state":"held"`: ErrNeedsPerson,
		`"state":"canceled"`: ErrNotCompleted, `"state":"completed"`: nil,
	} {
		synctest.Test(t, func(t *testing.T) {
			c := inMemory(t, "a", time.Minute, func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Query().Get("until") == "attention" {
					fmt.Fprintf(w, `{"id":7,%s}`, last)
				} else {
					fmt.Fprint(w, `{"id":7,"state":"pending"}`)
				}
			})
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			if job, err := c.WaitForAttention(ctx, 7); job == nil || !errors.Is(err, want) {
				t.Errorf("%s: got %v, %v; want %v", last, job, err, want)
			}
		})
	}
}
