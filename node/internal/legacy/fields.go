package legacy

import (
	"cmp"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// A numbering maps the numbers that the fields of a message had in da0f913 to those that they have now. Fields that it does
// not list have kept theirs.
type numbering map[protowire.Number]protowire.Number

var (
	jobFields = numbering{
		12: 32, // printed
		13: 12, // copies
		14: 13, // priority
		15: 23, // of
		16: 14, // submitted
		17: 36, // in_doubt
		18: 35, // attempts
		19: 16, // document
		20: 21, // key
		21: 19, // ttl
		22: 33, // start
		23: 37, // stopping
		24: 38, // move_to
		25: 40, // ended
		26: 17, // document_gone
		27: 34, // device
		29: 15, // changed
		30: 22, // fingerprint
		31: 18, // options
		40: 25, // created
		41: 26, // open
		42: 27, // hold
		43: 24, // duplicate_of
		44: 39, // began
		45: 20, // place
		46: 28, // page_ranges
		47: 31, // part_of
		48: 30, // parts
		49: 29, // more
	}
	printerFields = numbering{20: 8, 21: 9, 22: 10, 23: 11} // rejecting, default, description, hold_new
	metaFields    = numbering{30: 12}                       // next_subscription
	chunkFields   = numbering{20: 3}                        // job
	expireFields  = numbering{20: 7, 21: 8}                 // open, subscriptions
)

// decode merges fields with the old numbers into m.
func (n numbering) decode(old []byte, m proto.Message) error {
	renumbered := make([]byte, 0, len(old)+32)
	for len(old) > 0 {
		field, kind, length := protowire.ConsumeField(old)
		if length < 0 {
			return protowire.ParseError(length)
		}
		_, _, tag := protowire.ConsumeTag(old)
		renumbered = append(protowire.AppendTag(renumbered, cmp.Or(n[field], field), kind), old[tag:length]...)
		old = old[length:]
	}
	return proto.UnmarshalOptions{Merge: true}.Unmarshal(renumbered, m)
}

// adopt moves the fields that m did not know when it was decoded to their new numbers.
func (n numbering) adopt(m proto.Message) error {
	unknown := m.ProtoReflect().GetUnknown()
	m.ProtoReflect().SetUnknown(nil)
	return n.decode(unknown, m)
}
