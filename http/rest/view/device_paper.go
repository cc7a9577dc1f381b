package view

import (
	"slices"

	"printq/printer/language"
	"printq/queue"
)

// Paper returns what all of these devices print on, as package language names it. It is empty if that is not known, or if they differ.
func Paper(devices []*queue.Device) (paper string) {
	for i, d := range devices {
		p := string(paperOf(d.Formats))
		if i > 0 && p != paper {
			return ""
		}
		paper = p
	}
	return paper
}

// paperOf goes by a device's languages. PDF says nothing, because printq renders it for any printer.
func paperOf(formats []string) (paper language.Paper) {
	for _, l := range language.Table {
		if l.Keyword != "pdf" && slices.Contains(formats, l.Format) && (paper == "" || l.Roll()) {
			paper = l.Paper
		}
	}
	return paper
}
