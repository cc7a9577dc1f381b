package labelrun

import "printq/internal/decision"

// facts describe a unit that makes one label.
type facts struct {
	// About the document:
	harmful   bool // a command can harm the labels before it
	controls  bool // it has a tilde, or sets the syntax
	obscure   bool // see command.obscures
	changes   bool // its labels differ in their settings
	downloads bool // it stores or erases objects on arrival

	jumps       bool // the job skips labels, or changes their order
	extraFormat bool // the unit is sent with a format that prints nothing
	hasSettings bool // the document has changed a setting on arrival, in this unit or before
}

type verdict int

const (
	joins verdict = iota
	joinsSame
	printsAlone
)

var (
	when = decision.When[facts, verdict]

	harmful     = decision.Is("the document has a command that can harm earlier labels", func(f facts) bool { return f.harmful })
	controls    = decision.Is("the document has a tilde", func(f facts) bool { return f.controls })
	obscure     = decision.Is("the document has binary data", func(f facts) bool { return f.obscure })
	changes     = decision.Is("the document's labels differ in their immediate settings", func(f facts) bool { return f.changes })
	downloads   = decision.Is("the document has a download", func(f facts) bool { return f.downloads })
	jumps       = decision.Is("the job skips or reorders labels", func(f facts) bool { return f.jumps })
	extraFormat = decision.Is("the label comes with a format that prints nothing", func(f facts) bool { return f.extraFormat })
	hasSettings = decision.Is("the label depends on immediate settings", func(f facts) bool { return f.hasSettings })
)

var table = decision.Table[facts, verdict]{
	when("harmful command", harmful).Then(printsAlone,
		"A cancel, a setvar or a download after the first label acts on arrival, and so does a setting that changes twice for one label."),
	when("plain").Unless(controls).Then(joins,
		"The printer processes format commands in order."),
	when("binary data", obscure).Then(printsAlone,
		"A tilde in that data may or may not be a command."),
	when("replayed settings", changes, jumps).Then(printsAlone,
		"printq sends the settings of the skipped labels, too."),
	when("replayed download", downloads, jumps).Then(printsAlone,
		"printq sends the download again whenever it goes back in the document."),
	when("extra format", extraFormat).Then(printsAlone,
		"The printer may count that format in its buffer, where it could hide a missing label."),
	when("download", downloads).Then(joinsSame,
		"A download could replace an object of the labels that wait, so it counts as a new setting each time that it is sent."),
	when("settings", hasSettings).Then(joinsSame,
		"Repeating a setting changes nothing, but a new value would apply to the labels that wait."),
	when("tilde in data").Then(joins,
		"An escape sequence such as `~1` is not a command."),
}
