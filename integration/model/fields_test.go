package model

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"printq/queue"
	"printq/queue/queuepb"
)

// fields says which fields of a record are part of a node's ident. Left out are fields that never change here, and
// fields that no rule uses. An entry that changes only those counts as having no effect, so a field that is missing
// here hides what it is for.
var fields = []struct {
	record      proto.Message
	named, left string
}{
	{
		&queue.Device{},
		"id token last resumed known recovering stopped adopt epoch closing attempt job class intended sent counts counter base base_pages " +
			"pages remote remote_last used out_of_order announced reason last_attempt renew output recall overdue withdrawn abandoned " +
			"ahead room due batch reached",
		"uri printer identity progress detail skips about formats capabilities reason_values learned waits_for condition last_check late_resets interrupted next_part awaits_part awaits_since feedback traits stalled torn torn_bytes torn_format awaits_restart called_off together neighbors cleared spoiled handed_over spoiled_unit stalled_unit address rested reported background background_of unprinted blocked detection",
	},
	{&queuepb.JobAhead{}, "job attempt announced counter remote may_be_torn batch overdue base in_output", ""},
	{
		&queue.Job{},
		"id printer move_to state reason units copies printed start stopping in_doubt device attempts planned reserved inside receipts restored ttl_runs reach",
		"sender name user format bytes sha256 pages priority of of_key submitted document key ttl ended document_gone changed fingerprint " +
			"options created open hold duplicate_of began place page_ranges part_of parts more joined unplanned owner layout reason_values more_inside waits_for " +
			"edition selects warnings moot asked prints_at key_owner owner_name hold_for_release release_by released hold_until " +
			"sides_ahead sheets_ahead copy_open_at checks_device output starts_over refused_by quantities printed_piece start_piece last_pieces left_out skipped uncertain stock acknowledged told_to_resend recalls_batch asks layered cuts_groups longest_command background_use as_operator made_for_dpi numbered accepted",
	},
	{&queuepb.Attempt{}, "number device from outcome remote printed", "token only_sent at from_piece printed_piece sides label_bytes"},
	{&queuepb.RestoredJob{}, "unanswered finding", "was_held device copy page"},
	{&queuepb.Recall{}, "cluster attempt job", ""},
	{&queue.Printer{}, "paused restored redirect_to", "name settings reason devices created changed rejecting default description hold_new networks plain_networks waits_by_default receipts pause unstored_cancels"},
}

func TestEveryFieldIsNamed(t *testing.T) {
	for _, f := range fields {
		known := strings.Fields(f.named + " " + f.left)
		list := f.record.ProtoReflect().Descriptor().Fields()
		for i := range list.Len() {
			if name := string(list.Get(i).Name()); !slices.Contains(known, name) {
				t.Errorf("%T has a field %s: is it to tell nodes apart?", f.record, name)
			}
		}
		if list.Len() != len(known) {
			t.Errorf("%T has %d fields, %d are listed", f.record, list.Len(), len(known))
		}
	}
}
