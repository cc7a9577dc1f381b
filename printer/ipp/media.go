package ipp

import (
	"github.com/OpenPrinting/goipp"

	"printq/printer/device"
)

// media returns the media or media-col attribute for a job; a request must not have both. The source and type of the
// media can only be members of media-col (PWG 5100.7 §6.3), and then the size has to be one, too.
func (c *capabilities) media(options map[string]string) goipp.Attributes {
	var col goipp.Collection
	for _, name := range []string{"media-source", "media-type"} {
		if options[name] != "" && c.has("media-col-supported", name) {
			col.Add(keywords(name, options[name]))
		}
	}
	size := options["media"]
	if col != nil && size != "" {
		if x, y, ok := device.MediaSize(size); ok {
			dimensions := goipp.Collection{integer("x-dimension", x), integer("y-dimension", y)}
			col.Add(goipp.MakeAttr("media-size", goipp.TagBeginCollection, dimensions))
		} else {
			col = nil // the right size matters more than the right tray
		}
	}
	switch {
	case col != nil:
		return goipp.Attributes{goipp.MakeAttr("media-col", goipp.TagBeginCollection, col)}
	case size != "" && len(c.values("media-supported")) > 0:
		return goipp.Attributes{encodeOption("media", goipp.TagKeyword, size)}
	}
	return nil
}
