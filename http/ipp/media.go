package ipp

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"printq/internal/ticket"

	"github.com/OpenPrinting/goipp"
)

// A mediaSize has a self-describing name (PWG 5101.1), and its dimensions in hundredths of a millimetre.
type mediaSize struct {
	name string
	x, y int
}

// defaultSizes are offered if neither the devices nor the administrator say which sizes there are. The document brings its own
// page size and reaches the device unchanged, with the name of the requested size.
var defaultSizes = []mediaSize{
	{"iso_a4_210x297mm", 21000, 29700},
	{"iso_a3_297x420mm", 29700, 42000},
	{"iso_a5_148x210mm", 14800, 21000},
	{"iso_a6_105x148mm", 10500, 14800},
	{"na_letter_8.5x11in", 21590, 27940},
	{"na_legal_8.5x14in", 21590, 35560},
	{"na_index-4x6_4x6in", 10160, 15240},
	{"na_5x7_5x7in", 12700, 17780},
	{"na_number-10_4.125x9.5in", 10477, 24130},
	{"iso_dl_110x220mm", 11000, 22000},
}

// margin is what laser printers leave blank at each edge, in hundredths of a millimetre.
const margin = 423

// parseSize parses a self-describing name such as iso_a4_210x297mm (PWG 5101.1 §5.1), or a size alone. Names for the limits
// of custom sizes are not sizes.
func parseSize(name string) (s mediaSize, ok bool) {
	x, y, ok := ticket.MediaSize(name)
	if ok && !strings.Contains(name, "_") {
		name = ticket.MediaName(x, y)
	}
	return mediaSize{name, x, y}, ok && strings.Count(name, "_") == 2 && !strings.HasPrefix(name, "custom_m") && len(name) <= 255
}

// parseSizes returns those of the names that are sizes.
func parseSizes(names goipp.Values) (sizes []mediaSize) {
	for _, v := range names {
		if s, ok := parseSize(v.V.String()); ok {
			sizes = append(sizes, s)
		}
	}
	return sizes
}

// dimensions returns the size as a media-size collection.
func (s mediaSize) dimensions() goipp.Collection {
	return goipp.Collection{integers("x-dimension", s.x), integers("y-dimension", s.y)}
}

// collection returns the size as a media-col collection.
func (s mediaSize) collection(margin int) goipp.Collection {
	return goipp.Collection{
		keywords("media-size-name", s.name), collections("media-size", s.dimensions()),
		integers("media-bottom-margin", margin), integers("media-left-margin", margin),
		integers("media-right-margin", margin), integers("media-top-margin", margin),
		keywords("media-source", "auto"), keywords("media-type", "stationery"),
	}
}

func (c *capabilities) mediaNames() (names []string) {
	for _, s := range c.sizes {
		names = append(names, s.name)
	}
	return names
}

func (c *capabilities) mediaCollections() (cols []goipp.Collection) {
	for _, s := range c.sizes {
		cols = append(cols, s.collection(c.margin))
	}
	return cols
}

// mediaTemplate returns the Printer attributes that describe media and media-col.
func (c *capabilities) mediaTemplate() []goipp.Attribute {
	names := c.mediaNames()
	var sizes []goipp.Collection
	for _, s := range c.sizes {
		sizes = append(sizes, s.dimensions())
	}
	return []goipp.Attribute{
		keywords("media-default", names[0]),
		keywords("media-ready", names...),
		keywords("media-supported", names...),
		collections("media-col-default", c.sizes[0].collection(c.margin)),
		collections("media-col-ready", c.mediaCollections()...),
		keywords("media-col-supported", "media-bottom-margin", "media-left-margin", "media-right-margin", "media-size",
			"media-size-name", "media-source", "media-top-margin", "media-type"),
		integers("media-bottom-margin-supported", c.margin), integers("media-left-margin-supported", c.margin),
		integers("media-right-margin-supported", c.margin), integers("media-top-margin-supported", c.margin),
		collections("media-size-supported", sizes...),
		keywords("media-source-supported", "auto"), keywords("media-type-supported", "stationery"),
	}
}

// addMediaOptions adds the size, source and type that the members of a media-col ask for.
func (c *capabilities) addMediaOptions(options ticket.Options, col goipp.Attributes) (err error) {
	if a := find(col, "media-size-name"); a != nil {
		err = options.Set(ticket.Media, ticket.Typed(a.Values))
	} else if a := find(col, "media-size"); a != nil {
		dimensions, _ := a.Values[0].V.(goipp.Collection)
		x, _, _ := valueOf[goipp.Integer](goipp.Attributes(dimensions), "x-dimension", goipp.TagInteger)
		y, _, _ := valueOf[goipp.Integer](goipp.Attributes(dimensions), "y-dimension", goipp.TagInteger)
		if x < 1 || y < 1 {
			return errors.New("media-size needs an x-dimension and a y-dimension")
		}
		options[ticket.Media] = c.listedName(ticket.MediaName(int(x), int(y)))
	}
	for _, name := range []string{ticket.MediaSource, ticket.MediaType} {
		a := find(col, name)
		if a == nil {
			continue
		}
		err = cmp.Or(err, options.Set(name, ticket.Typed(a.Values)))
		if !options.Asks(name) && !contains(c.reported[name+"-supported"].Values, a.Values[0].V) {
			delete(options, name) // it is from this package's own collections
		}
	}
	return err
}

// listedName returns the name under which the printer lists a size, or else the given one.
func (c *capabilities) listedName(size string) string {
	names := c.mediaNames()
	if i := slices.IndexFunc(names, func(name string) bool { return ticket.SameSize(name, size) }); i >= 0 && !slices.Contains(names, size) {
		return names[i]
	}
	return size
}

// setDefaultMedia makes a size the first one, and the default.
func (c *capabilities) setDefaultMedia(name string) {
	s, ok := parseSize(c.listedName(name))
	if !ok {
		return
	}
	c.sizes = append([]mediaSize{s}, slices.DeleteFunc(slices.Clone(c.sizes), func(other mediaSize) bool { return other.name == s.name })...)
	delete(c.reported, "media-default")
	delete(c.reported, "media-col-default")
}
