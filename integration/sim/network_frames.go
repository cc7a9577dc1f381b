package sim

import (
	"fmt"
	"strings"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"printq/node/consensus"
)

// The kinds of frames that the simulation decodes, as node numbers them.
const (
	frameRaft    = 1
	frameForward = 2
)

func encode(f consensus.Frame) []byte {
	b, err := proto.Marshal(f.Message)
	if err != nil {
		panic(err)
	}
	return b
}

// decodeRaft decodes the message of a raft frame. It returns nil if the frame is malformed.
func decodeRaft(body []byte) *raftpb.Message {
	m := new(raftpb.Message)
	if proto.Unmarshal(body, m) != nil {
		return nil
	}
	return m
}

// acknowledgesSave reports whether a frame tells its receiver that the sender has saved entries or voted.
func acknowledgesSave(f consensus.Frame) bool {
	if f.Kind != frameRaft {
		return false
	}
	m := f.Message.(*raftpb.Message)
	switch m.GetType() {
	case raftpb.MsgAppResp, raftpb.MsgVoteResp:
		return !m.GetReject()
	}
	return false
}

// describeFrame describes a frame for the transcript.
func describeFrame(kind byte, body []byte) string {
	if kind != frameRaft {
		return [...]string{"", "", "forward", "refused", "status", "transfer", "snapshot result", "ask status", "echo", "survey", "findings"}[kind%11]
	}
	m := decodeRaft(body)
	var b strings.Builder
	fmt.Fprintf(&b, "%v term %d", m.GetType(), m.GetTerm())
	if m.GetIndex() > 0 || m.GetLogTerm() > 0 {
		fmt.Fprintf(&b, " at %d.%d", m.GetLogTerm(), m.GetIndex())
	}
	if len(m.GetEntries()) > 0 {
		fmt.Fprintf(&b, " %s", describeSave(nil, m.GetEntries()))
	}
	if m.GetCommit() > 0 {
		fmt.Fprintf(&b, " commit %d", m.GetCommit())
	}
	if m.GetReject() {
		b.WriteString(" rejected")
	}
	return b.String()
}

// describeSave describes a write to the log for the transcript.
func describeSave(hs *raftpb.HardState, entries []*raftpb.Entry) string {
	var b strings.Builder
	if hs != nil {
		fmt.Fprintf(&b, "term %d vote %d commit %d ", hs.GetTerm(), hs.GetVote(), hs.GetCommit())
	}
	if n := len(entries); n > 0 {
		fmt.Fprintf(&b, "entries %d.%d to %d.%d", entries[0].GetTerm(), entries[0].GetIndex(), entries[n-1].GetTerm(), entries[n-1].GetIndex())
	}
	return b.String()
}
