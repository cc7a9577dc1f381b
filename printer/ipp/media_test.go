package ipp

import (
	"fmt"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/printer/device"
)

func TestMedia(t *testing.T) {
	const a4, letter = "iso_a4_210x297mm", "na_letter_8.5x11in"
	for _, c := range []struct {
		members []string
		options map[string]string
		want    string
	}{
		{nil, nil, ""},
		{[]string{"media-size", "media-source", "media-type"}, map[string]string{"media": a4}, "media=" + a4},
		{
			[]string{"media-size", "media-source", "media-type"},
			map[string]string{"media": a4, "media-source": "tray-2"},
			"media-col={media-source=tray-2 media-size={x-dimension=21000 y-dimension=29700}}",
		},
		{
			[]string{"media-size", "media-source", "media-type"},
			map[string]string{"media": letter, "media-source": "manual", "media-type": "labels"},
			"media-col={media-source=manual media-type=labels media-size={x-dimension=21590 y-dimension=27940}}",
		},
		{[]string{"media-type"}, map[string]string{"media-type": "labels"}, "media-col={media-type=labels}"},
		{[]string{"media-size", "media-type"}, map[string]string{"media": a4, "media-source": "tray-2"}, "media=" + a4},
		{[]string{"media-source"}, map[string]string{"media": "letterhead", "media-source": "tray-2"}, "media=letterhead"},
		{nil, map[string]string{"media": a4, "media-source": "tray-2"}, "media=" + a4},
	} {
		a := &capabilities{group: group{keywords("media-supported", a4, letter)}}
		if c.members != nil {
			a.group = append(a.group, keywords("media-col-supported", c.members...))
		}
		if got := format(a.jobTemplate(device.Job{Options: c.options})); got != c.want {
			t.Errorf("%v with %v: got %q, want %q", c.options, c.members, got, c.want)
		}
	}
}

// format returns attributes in a readable form.
func format(attrs goipp.Attributes) (all string) {
	for i, a := range attrs {
		if i > 0 {
			all += " "
		}
		if c, ok := a.Values[0].V.(goipp.Collection); ok {
			all += fmt.Sprintf("%s={%s}", a.Name, format(goipp.Attributes(c)))
		} else {
			all += fmt.Sprintf("%s=%v", a.Name, a.Values[0].V)
		}
	}
	return all
}

// Some printers have their own word for a type that printq stores under its standard name.
func TestOwnMediaType(t *testing.T) {
	c := &capabilities{group: group{keywords("media-col-supported", "media-type"), keywords("media-type-supported", "stationery", "recycled")}}
	got := format(c.jobTemplate(device.Job{Options: map[string]string{"media-type": "stationery-recycled"}}))
	if got != "media-col={media-type=recycled}" || !c.carries("", "media-type", "stationery-recycled") || c.carries("", "media-type", "labels") {
		t.Errorf("the printer gets %s, or the wrong types count as carried out", got)
	}
}

func TestOwnSpellingOfFormat(t *testing.T) {
	c := &capabilities{group: group{keywords("document-format-supported", "image/urf", "application/PCLm")}}
	if got := format(c.documentAttributes(device.Job{Format: "application/pclm"})); got != "document-format=application/PCLm" {
		t.Errorf("the printer gets %s", got)
	}
}
