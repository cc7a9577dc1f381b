package ipp

import (
	"cmp"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
	"printq/printer/ticket"
)

// mediaMembers are the options that can only be members of media-col (PWG 5100.7 §6.3).
var mediaMembers = []string{ticket.MediaSource, ticket.MediaType}

// media returns the media or media-col attribute for a job; a request must not have both. With a source or a type, the
// size has to be a member of media-col, too. So has a custom size.
func (c *capabilities) media(options map[string]string) goipp.Attributes {
	var col goipp.Collection
	for _, name := range mediaMembers {
		if options[name] != "" && c.has("media-col-supported", name) {
			col.Add(keywords(name, cmp.Or(c.memberName(name, options[name]), options[name])))
		}
	}
	name := c.mediaName(options[ticket.Media])
	size := cmp.Or(name, options[ticket.Media])
	switch x, y, ok := ticket.MediaSize(size); {
	case size == "" || size == "auto":
		size = ""
	case !ok:
		col = nil // the right size matters more than the right tray
	case col != nil || name == "" && c.takesCustom(size) && c.has("media-col-supported", "media-size"):
		dimensions := goipp.Collection{integer("x-dimension", x), integer("y-dimension", y)}
		col.Add(goipp.MakeAttr("media-size", goipp.TagBeginCollection, dimensions))
	case !strings.Contains(size, "_"):
		size = ticket.MediaName(x, y)
	}
	switch {
	case col != nil:
		return goipp.Attributes{goipp.MakeAttr("media-col", goipp.TagBeginCollection, col)}
	case size != "" && len(c.values("media-supported")) > 0:
		return goipp.Attributes{keywords(ticket.Media, texts.Clip(size, 255))}
	}
	return nil
}

// memberName returns the printer's own word for a tray or a type, such as recycled for stationery-recycled, or "".
func (c *capabilities) memberName(name, value string) string {
	if c.has(name+"-supported", value) {
		return value
	}
	for _, own := range c.texts(name + "-supported") {
		if stored, _ := ticket.Find(name).Normalize(own); stored == value {
			return own
		}
	}
	return ""
}

// mediaName returns the printer's own name for some media, or "" if it lists none of that size.
func (c *capabilities) mediaName(media string) (alike string) {
	for _, name := range c.texts("media-supported") {
		if strings.EqualFold(name, media) {
			return name
		}
		if alike == "" && ticket.SameSize(name, media) && !strings.Contains(name, "_min_") && !strings.Contains(name, "_max_") {
			alike = name
		}
	}
	return alike
}

// takesCustom reports whether a size is within the printer's limits, such as custom_min_3x5in and roll_max_4x100in
// (PWG 5101.1 §5.2).
func (c *capabilities) takesCustom(media string) bool {
	x, y, ok := ticket.MediaSize(media)
	var largeEnough, smallEnough bool
	for _, name := range c.texts("media-supported") {
		width, height, isSize := ticket.MediaSize(name)
		largeEnough = largeEnough || isSize && strings.Contains(name, "_min") && x >= width && y >= height
		smallEnough = smallEnough || isSize && strings.Contains(name, "_max") && x <= width && y <= height
	}
	return ok && largeEnough && smallEnough
}
