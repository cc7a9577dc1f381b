package ipp

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"printq/internal/texts"
	"printq/printer/ticket"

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

// parseSize parses a self-describing name such as iso_a4_210x297mm (PWG 5101.1 §5.1), or a size alone. Names for the limits
// of custom sizes are not sizes.
func parseSize(name string) (s mediaSize, ok bool) {
	x, y, ok := ticket.MediaSize(name)
	if ok && !strings.Contains(name, "_") {
		name = ticket.MediaName(x, y)
	}
	return mediaSize{name, x, y}, ok && strings.Count(name, "_") == 2 && !strings.HasPrefix(name, "custom_m") && len(name) <= 255
}

// limitPattern matches the names for the limits of custom sizes (PWG 5101.1 §5.2).
var limitPattern = texts.LazyRegexp(`^(?:custom|roll)_(min|max)[_.]`)

// parseSizes divides media names into distinct sizes and the names that are not sizes.
func parseSizes(names []string) (sizes []mediaSize, others []string) {
	for _, name := range names {
		if s, ok := parseSize(name); !ok || strings.HasPrefix(name, "roll_") && limitPattern().MatchString(name) {
			others = append(others, name)
		} else if !slices.Contains(sizes, s) {
			sizes = append(sizes, s)
		}
	}
	return sizes, others
}

// customLimits returns the smallest and the largest custom size, if the devices take any.
func (m media) customLimits() (least, most mediaSize, ok bool) {
	for _, name := range m.others {
		x, y, isSize := ticket.MediaSize(name)
		switch limit := limitPattern().FindStringSubmatch(name); {
		case limit == nil || !isSize:
		case limit[1] == "min":
			least = mediaSize{name, x, y}
		default:
			most = mediaSize{name, x, y}
		}
	}
	return least, most, least.x > 0 && least.x <= most.x && least.y <= most.y
}

// dimensions returns the size as a media-size collection.
func (s mediaSize) dimensions() goipp.Collection {
	return goipp.Collection{integers("x-dimension", s.x), integers("y-dimension", s.y)}
}

// collection returns the size as a media-col collection, with further members.
func (s mediaSize) collection(m margins, members ...goipp.Attribute) goipp.Collection {
	col := goipp.Collection{keywords("media-size-name", s.name), collections("media-size", s.dimensions())}
	for edge, name := range marginNames {
		col.Add(integers(name, m[edge]))
	}
	return append(col, members...)
}

// mediaMembers are the options that IPP has only as members of media-col, each with its value for a printer that names none.
var mediaMembers = []templateAttribute{
	{ticket.MediaSource, keywords("", "auto"), keywords("media-source-supported", "auto")},
	{ticket.MediaType, keywords("", "stationery"), keywords("media-type-supported", "stationery")},
}

func isMediaMember(name string) bool { return name == ticket.MediaSource || name == ticket.MediaType }

// member returns the values of one of the mediaMembers.
func (c *capabilities) member(name string) *templateAttribute {
	return cmp.Or(c.find(name), (&capabilities{template: mediaMembers}).find(name))
}

// loaded returns a size with a tray and a type: those in a device's media-col if they are supported, otherwise the defaults.
func (c *capabilities) loaded(s mediaSize, reported goipp.Attributes) goipp.Collection {
	var members []goipp.Attribute
	for _, m := range mediaMembers {
		t := c.member(m.name)
		values := t.defaults.Values
		if a := find(reported, m.name); a != nil && contains(t.supported.Values, a.Values[0].V) {
			values = a.Values
		}
		members = append(members, goipp.Attribute{Name: m.name, Values: values[:1]})
	}
	return s.collection(c.margins, members...)
}

func (m media) mediaNames() (names []string) {
	for _, s := range m.sizes {
		names = append(names, s.name)
	}
	return names
}

// mediaDatabase returns media-col-database. Its entries name no tray or type, because a size may be in any.
func (m media) mediaDatabase() goipp.Attribute {
	var cols []goipp.Collection
	for _, s := range m.sizes {
		cols = append(cols, s.collection(m.margins))
	}
	return collections("media-col-database", cols...)
}

// mediaReady returns media-ready and media-col-ready: what the devices say is loaded or, if they name no paper at all, any size.
func (c *capabilities) mediaReady() (names, cols goipp.Attribute) {
	names.Name, cols.Name = "media-ready", "media-col-ready"
	add := func(name string, reported goipp.Attributes) {
		s, ok := parseSize(c.listedName(name))
		if !ok || !slices.Contains(c.sizes, s) {
			return
		}
		if col := c.loaded(s, reported); !contains(cols.Values, col) {
			cols.Values.Add(goipp.TagBeginCollection, col)
		}
		if !contains(names.Values, goipp.String(s.name)) {
			names.Values.Add(goipp.TagKeyword, goipp.String(s.name))
		}
	}
	report := c.devices.common
	ready := textsIn(report, names.Name)
	if c.offers[ticket.Media] != "" || find(report, "media-supported") == nil {
		report, ready = nil, c.mediaNames()
	}
	reported, _ := valuesOf[goipp.Collection](report, cols.Name, goipp.TagBeginCollection)
	for _, col := range reported {
		add(sizeIn(goipp.Attributes(col)), goipp.Attributes(col))
	}
	for _, name := range ready {
		if !contains(names.Values, goipp.String(name)) {
			add(name, nil)
		}
	}
	return names, cols
}

// mediaTemplate returns the Printer attributes that describe media and media-col.
func (c *capabilities) mediaTemplate() []goipp.Attribute {
	var sizes []goipp.Collection
	for _, s := range c.sizes {
		sizes = append(sizes, s.dimensions())
	}
	if least, most, ok := c.customLimits(); ok {
		sizes = append(sizes, goipp.Collection{rangeOfInteger("x-dimension", least.x, most.x), rangeOfInteger("y-dimension", least.y, most.y)})
	}
	ready, readyCols := c.mediaReady()
	attrs := []goipp.Attribute{
		keywords("media-default", c.sizes[0].name), ready, keywords("media-supported", append(c.mediaNames(), c.others...)...),
		collections("media-col-default", c.loaded(c.sizes[0], nil)), readyCols,
		keywords("media-col-supported", "media-bottom-margin", "media-left-margin", "media-right-margin", "media-size",
			"media-size-name", "media-source", "media-top-margin", "media-type"),
		collections("media-size-supported", sizes...), c.member(ticket.MediaSource).supported, c.member(ticket.MediaType).supported,
	}
	for edge, name := range marginNames {
		attrs = append(attrs, integers(name+"-supported", c.margins[edge]))
	}
	return attrs
}

// sizeIn returns a name for the media-size of a media-col, or "" if it has none.
func sizeIn(col goipp.Attributes) string {
	dimensions := collectionIn(col, "media-size")
	x, _, _ := valueOf[goipp.Integer](dimensions, "x-dimension", goipp.TagInteger)
	y, _, _ := valueOf[goipp.Integer](dimensions, "y-dimension", goipp.TagInteger)
	if x < 1 || y < 1 {
		return ""
	}
	return ticket.MediaName(int(x), int(y))
}

// addMediaOptions adds the size, source and type that the members of a media-col ask for.
func (c *capabilities) addMediaOptions(options ticket.Options, col goipp.Attributes) (err error) {
	if a := find(col, "media-size-name"); a != nil {
		err = options.Set(ticket.Media, ticket.Typed(a.Values))
	} else if find(col, "media-size") != nil {
		size := sizeIn(col)
		if size == "" {
			return errors.New("media-size needs an x-dimension and a y-dimension")
		}
		options[ticket.Media] = c.listedName(size)
	}
	for _, name := range []string{ticket.MediaSource, ticket.MediaType} {
		a := find(col, name)
		if a == nil {
			continue
		}
		err = cmp.Or(err, options.Set(name, ticket.Typed(a.Values)))
		if !options.Asks(name) && !c.lists(name, options[name]) {
			delete(options, name) // it is from this package's own collections
		}
	}
	return err
}

// listedName returns the name under which the printer lists a size, or else the given one.
func (c *capabilities) listedName(size string) string {
	names := c.mediaNames()
	if slices.Contains(names, size) {
		return size
	}
	if i := slices.IndexFunc(names, func(name string) bool { return ticket.SameSize(name, size) }); i >= 0 {
		return names[i]
	}
	return size
}
