package profile

import (
	"testing"

	"printq/printer/document"
	"printq/printer/ticket"
	"printq/queue"
)

func TestColorThatDialogsSendByDefault(t *testing.T) {
	for options, warns := range map[string]bool{"speaks=ps": false, "speaks=ps&pjl=off": false, "speaks=ps&color=off": true, "speaks=pcl": true} {
		uri := "socket://laser?" + options
		pdf := ticket.Document{Format: document.PDF, Edition: queue.Edition(queue.Version), Separable: true}
		a := ticket.Assign(ticket.Options{ticket.ColorMode: "color"}, pdf, Device(uri, State(&queue.Device{Uri: uri})))
		if len(a.Warnings) > 0 != warns {
			t.Errorf("%s: the warnings are %v", options, a.Warnings)
		}
	}
}
