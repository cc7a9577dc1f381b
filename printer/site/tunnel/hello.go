package tunnel

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"printq/internal/texts"
)

// A Hello is the agent's first message.
type Hello struct {
	// Version and Oldest are the versions of the protocol that the agent speaks. Dial sets them.
	Version int `json:"version"`
	Oldest  int `json:"oldest"`
	// Software is the version of its program.
	Software string `json:"software"`
	// System is its operating system, as in runtime.GOOS. Dial sets it.
	System string `json:"system,omitempty"`
	// Start is random, and the same until the agent's process ends.
	Start string `json:"start"`
	// Secret is that of a Code. With it the agent asks to join, and the tunnel ends after the Welcome.
	Secret []byte `json:"secret,omitempty"`
}

// A Welcome is the member's answer. With a Refusal it is the last message.
type Welcome struct {
	Refusal Refusal `json:"refusal,omitempty"`
	Version int     `json:"version,omitempty"`
	Site    string  `json:"site,omitempty"`
	Roster  Roster  `json:"roster,omitzero"`
	// Via is as in Request. Rest is how long the agent should pause between tries if this member seems to have died.
	Via  uint64        `json:"via,omitempty"`
	Rest time.Duration `json:"rest_ns,omitempty"`
}

// A Refusal says why a member does not take an agent. Trying again does not help until somebody has changed something.
type Refusal string

func (r Refusal) Error() string { return string(r) }

// RosterPath is where a member PUTs the Roster: when a tunnel begins, after each change, and to see that the agent is alive.
const RosterPath = "/v1/roster"

// A Roster tells an agent to whom it has to keep tunnels.
type Roster struct {
	// Index is that of an entry in the log of Cluster. The roster is not older.
	Cluster string   `json:"cluster"`
	Index   uint64   `json:"index"`
	Members []Member `json:"members"`
	// Authority is as in Code. It is empty if the cluster has never renewed it.
	Authority []byte `json:"authority,omitempty"`
}

// Same reports whether two rosters differ at most in their index.
func (r Roster) Same(other Roster) bool {
	return r.Cluster == other.Cluster && slices.Equal(r.Members, other.Members) && bytes.Equal(r.Authority, other.Authority)
}

// A Member is one that may come to lead, with the address of its client port.
type Member struct {
	ID      uint64 `json:"id"`
	Address string `json:"address"`
}

// maxMessage is the size of the largest Hello or Welcome, in bytes.
const maxMessage = 32 << 10

func writeMessage(w io.Writer, message any) error {
	b, err := json.Marshal(message)
	if err != nil {
		return err
	}
	if len(b) > maxMessage {
		return fmt.Errorf("a message has %d bytes: the limit is %d", len(b), maxMessage)
	}
	_, err = w.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(b))), b...))
	return err
}

// readMessage reads no byte beyond the message.
func readMessage(r io.Reader, message any) error {
	var length uint16
	if err := binary.Read(r, binary.BigEndian, &length); err != nil {
		return err
	}
	if length > maxMessage {
		return fmt.Errorf("a message has %d bytes: the limit is %d", length, maxMessage)
	}
	b := make([]byte, length)
	if _, err := io.ReadFull(r, b); err != nil {
		return err
	}
	return json.Unmarshal(b, message)
}

func readHello(r io.Reader) (h Hello, err error) {
	const maxWord = 64
	err = readMessage(r, &h)
	h.Software = texts.ClipLine(h.Software, maxWord)
	h.System = texts.ClipLine(h.System, maxWord)
	h.Start = texts.ClipLine(h.Start, maxWord)
	return h, err
}

// agree returns the version of a tunnel to the agent that said h.
func (h Hello) agree() (int, Refusal) {
	const versions = "the agent speaks versions %d to %d of the protocol, and the cluster %d to %d: upgrade printq %s"
	switch {
	case h.Version < oldestVersion:
		return 0, Refusal(fmt.Sprintf(versions, h.Oldest, h.Version, oldestVersion, Version, "at the site"))
	case h.Oldest > Version:
		return 0, Refusal(fmt.Sprintf(versions, h.Oldest, h.Version, oldestVersion, Version, "on the members first"))
	}
	return min(h.Version, Version), ""
}
