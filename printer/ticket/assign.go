package ticket

import (
	"slices"

	"printq/printer/document"
	"printq/queue"
)

// Renderable are the formats whose pages printq can render.
var Renderable = []string{document.PDF, document.JPEG, document.PNG, document.GIF, document.TIFF, document.PWG, document.URF, document.Text}

// Rendered stands for rendered pages in calls of Device.Carries.
const Rendered = "rendered"

// A Device is what [Assign] needs to know of a device.
type Device struct {
	// Reads are the formats that it reads itself; none: not known.
	Reads []string
	// Renders says that printq can render pages for it.
	Renders bool
	// AvoidsPDF says that it gets rendered pages instead of a PDF, even if it reads PDF.
	AvoidsPDF bool
	// Carries reports whether it carries out an option for a document in that format, or for Rendered pages.
	Carries func(format, name, value string) bool
	// Spools says that it takes whole jobs with their options, by IPP. Stores says that it is a folder.
	Spools, Stores bool
}

// A Document is what [Assign] needs to know of a document.
type Document struct {
	Format  string
	Edition uint32
	// Separable says that printq can pick pages from it without rendering them.
	Separable bool
	// Split says that its pages are sent one by one.
	Split bool
	// OnePage and OneCopy say that there is nothing to put in order.
	OnePage, OneCopy bool
	// Route is set once the job has begun on one.
	Route Route
}

// A Route is the way on which a document gets to a device.
type Route uint8

const (
	Undecided   Route = iota
	PassThrough       // in its own format
	Render            // as pages that printq renders in the device's language
)

// An Actor is who carries out an option.
type Actor uint8

const (
	Nobody Actor = iota
	Printq
	Printer
	Moot // there is nothing to do
)

// An Assignment says who does what for a job.
type Assignment struct {
	Route Route
	// By has the actor of each option that asks for something.
	By map[string]Actor
	// Warnings name the options that nobody carries out, in the order of the Table.
	Warnings []Warning
}

// Assign decides how a document gets to a device, and who carries out each option. A device gets a document that it can read
// as it is, unless rendering would carry out an option that is lost otherwise.
func Assign(options Options, doc Document, dev Device) Assignment {
	j := job{options, doc, dev}
	a := Assignment{Route: j.route()}
	for _, o := range j.asked() {
		if a.By == nil {
			a.By = map[string]Actor{}
		}
		if a.By[o.Name] = j.actor(o, a.Route); a.By[o.Name] == Nobody {
			message := o.Say(options[o.Name]) + " is ignored: " + j.obstacle(o)
			a.Warnings = append(a.Warnings, Warning{Option: o.Name, Code: Unsupported, Message: message})
		}
	}
	return a
}

// Refusal words the warning of Assign about an option as the reason for refusing a request.
func Refusal(name string, options Options, doc Document, dev Device) string {
	j, o := job{options, doc, dev}, Find(name)
	return o.Say(options[name]) + " cannot be carried out: " + j.obstacle(o)
}

type job struct {
	options Options
	Document
	Device
}

func (j job) asked() (asked []*Option) {
	for i := range Table {
		if o := &Table[i]; j.options[o.Name] != "" && j.options.Asks(o.Name) {
			asked = append(asked, o)
		}
	}
	return asked
}

func (j job) canRender() bool {
	return j.Renders && slices.Contains(Renderable, j.Format) && !j.options.Asks(Raw)
}

func (j job) route() Route {
	switch {
	case !j.canRender():
		return PassThrough
	case !slices.Contains(j.Reads, j.Format), j.AvoidsPDF && j.Format == document.PDF:
		return Render
	case j.options.Asks(TextOnly) && j.mayFindCommands():
		return Render
	case j.Route != Undecided:
		return j.Route
	case slices.ContainsFunc(j.asked(), j.needsRendering):
		return Render
	}
	return PassThrough
}

// mayFindCommands reports whether the device may execute commands in the document. In a raw stream, a printer finds them even inside a
// PDF. Over IPP, the printer is told the format.
func (j job) mayFindCommands() bool {
	return !j.Stores && (!j.Spools || j.Format == document.Text)
}

func (j job) needsRendering(o *Option) bool {
	// Rendering changes what a unit is. Jobs of edition 0 keep the units that older members give them.
	if j.Edition == 0 && (o.Stage == Printing || j.Format == document.Text && o.Name != PageRanges && o.Name != NumberUp) {
		return false
	}
	return j.actor(o, PassThrough) == Nobody && j.actor(o, Render) != Nobody
}

func (j job) actor(o *Option, r Route) Actor {
	switch {
	case o.Stage == Receiving:
		return Printq
	case j.tooOld(o):
		return Nobody
	case j.changesNothing(o):
		return Moot
	case o.Name == Collate && j.options.Asks(Finishings):
		return Nobody
	case o.Name == NumberUp && j.options.Asks(Booklet) && r == Render && j.options[NumberUp] != "2":
		return Nobody
	case o.Name == Charset && j.Format != document.Text:
		return Moot
	case o.Stage == Typesetting && j.Format != document.Text:
		return Nobody
	case r == PassThrough:
		return j.passingActor(o)
	case o.Stage != Printing:
		return Printq
	case j.Carries(Rendered, o.Name, j.options[o.Name]):
		return Printer
	}
	return Nobody
}

// tooOld reports whether the job is from a cluster whose drivers may not know an option. It can still have it as a default.
func (j job) tooOld(o *Option) bool { return o.EditionOf(j.options[o.Name]) > max(1, j.Edition) }

// changesNothing reports whether the same paper comes out with and without an option for the order of pages.
func (j job) changesNothing(o *Option) bool {
	onePage := j.OnePage && j.Format != document.Text // a text may get more when it is rendered
	switch o.Name {
	case Collate:
		return onePage || j.OneCopy
	case PageDelivery:
		return onePage
	case NumberUpLayout:
		return !j.options.Asks(NumberUp) && !j.options.Asks(Booklet)
	}
	return false
}

// pagesAreSheets reports whether printq knows which pages of a document that is passed through share a sheet.
func (j job) pagesAreSheets() bool {
	return j.Format == document.PDF || queue.PagesAreSheets(j.Format, j.options.Value)
}

// passingActor returns who carries out an option if the document is passed through.
func (j job) passingActor(o *Option) Actor {
	value, format := j.options[o.Name], j.Format
	if j.options.Asks(Raw) {
		format = document.OctetStream // no commands are put into it
	}
	isText, isRaster := j.Format == document.Text, j.Format == document.PWG || j.Format == document.URF
	switch {
	case o.Name == Charset && (j.Renders || j.Stores || value == "utf-8" || value == "us-ascii"):
		return Moot // a text that is not ASCII is rendered, or held
	case isText && j.canRender() && j.Route == Undecided && (o.Stage != Printing || o.Name == Sides):
		return Nobody // only rendering shows where its pages end
	case o.Name == PageSet && j.options.Asks(NumberUp) && !j.pagesAreSheets() && j.canRender() && j.Route == Undecided:
		return Nobody // it would count pages instead of sides
	case o.Stage == Selecting && j.Separable, o.Stage == Ordering && j.Separable && j.pagesAreSheets():
		return Printq
	case o.Stage == Ordering, o.Name == PageSet, o.Name == Booklet: // a printer that did these could not continue at any sheet
		return Nobody
	case o.Name == Sides && j.sheetPerPage():
		return Nobody
	case j.Carries(format, o.Name, value):
		return Printer
	case isRaster && (o.Name == Scaling || o.Name == Orientation): // the client has done it
		return Moot
	case !j.canRender() && (o.Name == Orientation && value == "3" || o.Name == Scaling && value == "none" || o.Name == Media && value == "auto"):
		return Moot // these ask for the document as it is
	}
	return Nobody
}

// sheetPerPage reports whether the printer begins a new sheet for each page, because each comes as a document of its own.
func (j job) sheetPerPage() bool {
	return j.Split && !j.Spools && (j.Format == document.PostScript || j.Format == document.Text)
}

// obstacle says why nobody carries out an option.
func (j job) obstacle(o *Option) string {
	switch {
	case o.Stage == Typesetting && j.Format != document.Text:
		return "it applies only to plain text"
	case j.tooOld(o):
		return "the job was submitted before the upgrade that added it"
	case o.Name == NumberUp && j.options.Asks(Booklet) && j.canRender():
		return "a booklet has two pages on each side"
	case o.Name == Collate && j.options.Asks(Finishings):
		return "copies with finishings stay collated"
	case o.Stage == Ordering && j.Separable:
		return "the printer decides which pages of this document share a sheet"
	case o.Stage == Selecting, o.Stage == Ordering:
		return "the pages of this document cannot be separated"
	case j.Stores:
		return "this printer is a folder, which stores pages as they are"
	case o.Name == Sides && j.sheetPerPage() && j.Carries(j.Format, o.Name, j.options[o.Name]):
		return "the pages of this document go to the printer one by one"
	case o.Stage != Printing && len(j.Reads) == 0 && slices.Contains(Renderable, j.Format):
		return "the printer's language is not known"
	case o.Stage != Printing, j.Renders && j.Carries(Rendered, o.Name, j.options[o.Name]):
		return "the document goes to the printer as it is"
	case o.Name == CashDrawer:
		return "it needs a receipt printer with status=escpos or status=star"
	case j.Spools:
		return "the printer does not support it"
	}
	return "printq cannot ask this printer for it"
}
