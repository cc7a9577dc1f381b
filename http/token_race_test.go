package http

import (
	"crypto/sha256"
	"testing"

	"printq/http/nodetest"
	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// A rivalTokenNode commits another token named eve while a request checks that the name is free.
type rivalTokenNode struct{ *nodetest.Node }

func (n rivalTokenNode) Jobs(f node.JobFilter) ([]*node.JobStatus, error) {
	hash := sha256.Sum256(nil)
	n.Commit(&queuepb.Command{Body: &queuepb.Command_AddToken{AddToken: &queuepb.AddToken{Sha256: hash[:], Name: "eve", Roles: []string{"submit"}}}})
	return n.Node.Jobs(f)
}

func TestSimultaneousTokensWithOneName(t *testing.T) {
	for version, want := range map[uint32]int{queue.Version: 409, 16: 201} {
		n := nodetest.NewAt(version)
		s := newServer(t, n, func(o *Options) { o.Node = rivalTokenNode{n} })
		if w := ask(s, "POST", "/v1/tokens", `{"name":"eve","roles":["submit"]}`); w.Code != want {
			t.Errorf("cluster version %d: got %d %s, want %d", version, w.Code, w.Body, want)
		}
	}
}
