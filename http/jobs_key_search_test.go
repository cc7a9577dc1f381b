package http

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/api"
	"printq/http/nodetest"
	"printq/queue/queuepb"
)

func TestSearchByKey(t *testing.T) {
	const random, uuid = "MFRGGZDFMZTWQ2LKNNWG23TPOB", "7c9e6679-1042-40de-944b-e07fc1f90ae7"
	s := newServer(t, nodetest.New("p"))
	for i, key := range []string{"order-1042", "order-10420", "return " + uuid, random, "lpd/host/9f86/0/0"} {
		j := decodeAs[api.Job](t, ask(s, "POST", "/v1/printers/p/jobs?name=label", "x", "Idempotency-Key: "+key))
		if chosen := i < 3; (j.Key == key) != chosen {
			t.Errorf("the key %q is shown as %q", key, j.Key)
		}
	}
	for query, want := range map[string]string{
		"with_key=order-1042": "1", "with_key=order": "", "with_key=" + random: "4", "with_key=lpd/host/9f86/0/0": "",
		"search=1042": "1", "search=ORDER+label": "2 1", "search=2": "2", "search=return": "3", "search=return+" + uuid: "3",
		"find=order": "", "words=order": "",
		"with_key=+order-1042+": "1", "with_key=ORDER-1042": "", "search=return+" + strings.ToUpper(uuid): "3",
	} {
		if got := listAll(t, s, query); got != want {
			t.Errorf("%s finds %q, want %q", query, got, want)
		}
	}
	if w := ask(s, "GET", "/v1/jobs?with_key=", ""); w.Code != 400 {
		t.Errorf("an empty key gives %d", w.Code)
	}
}

func TestKeyPastRetention(t *testing.T) {
	for _, names := range []bool{true, false} {
		t.Run(fmt.Sprint("job names: ", names), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := nodetest.New("p")
				n.Commit(&queuepb.Command{Body: &queuepb.Command_SetLog{SetLog: &queuepb.SetLog{JobNames: &names}}})
				s := newServer(t, n)
				ask(s, "POST", "/v1/printers/p/jobs?hold=true", "x", "Idempotency-Key: order 1042")
				cancelJob(n, 1)
				if got := listAll(t, s, "with_key=order+1042"); got != "1" {
					t.Errorf("within the retention, the key finds %q", got)
				}
				time.Sleep(48 * time.Hour)
				n.Commit(&queuepb.Command{Body: &queuepb.Command_Expire{Expire: &queuepb.Expire{Finished: []uint64{1}}}})
				job := ask(s, "GET", "/v1/jobs/1?history", "").Body.String()
				if got := listAll(t, s, "history&with_key=order+1042"); (got == "1*") != names || strings.Contains(job, "order 1042") != names {
					t.Errorf("the key finds %q, and the job is %s", got, job)
				}
			})
		})
	}
}
