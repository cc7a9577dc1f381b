package access_test

import (
	"crypto/sha256"
	"testing"

	"printq/queue/queuepb"
)

// The first document of job 3 ends at q. What is left of the job, or still to come, is moved to p.
func TestEndedDocumentGivesNoRightToTheRest(t *testing.T) {
	for _, documents := range []string{"a", "ab"} {
		w := newWorld(t)
		w.Commit(&queuepb.Command{By: "ann", Body: &queuepb.Command_CreateJob{CreateJob: &queuepb.CreateJob{Printer: "q"}}})
		for _, document := range []byte(documents) {
			sum := sha256.Sum256([]byte{document})
			attach := &queuepb.AttachDocument{Job: 3, Bytes: 1, Sha256: sum[:], Last: document == 'b'}
			if _, err := w.Propose(t.Context(), &queuepb.Command{Body: &queuepb.Command_AttachDocument{AttachDocument: attach}}, []byte{document}); err != nil {
				t.Fatal(err)
			}
		}
		for _, step := range []struct {
			who, action, body string
			status            int
		}{
			{"operator-q", "cancel", `{"only":true}`, 200},
			{"operator-q", "hold", "", 200},
			{"operator", "move", `{"printer":"p"}`, 200},
			{"operator-q", "release", "", 403},
			{"operator-q", "cancel", "", 403},
			{"ann", "cancel", "", 200},
		} {
			if a := w.ask(caller{addr: "192.0.2.1:7", token: step.who}, "POST", "/v1/jobs/3/"+step.action, step.body, ""); a.Code != step.status {
				t.Errorf("documents %s, %+v: %d %s", documents, step, a.Code, a.Body)
			}
		}
	}
}
