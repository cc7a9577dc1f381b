package api

// Detect is the body of POST /v1/printers:detect, which finds out what is at an address. It changes nothing and prints nothing.
type Detect struct {
	// Address is HOST, HOST:PORT or [IPv6]. With a port, no other port for printing is tried, except 9143 (TLS) with 9100.
	Address string `json:"address"`
	// Printer is the name that the device is meant for. It is needed by callers whose role admin covers only some printers.
	Printer string `json:"printer,omitempty"`
	// Site is the site whose agent contacts the address. Without a site, the leader contacts the address.
	Site string `json:"site,omitempty"`
}

// A Detection answers [Detect]. Its texts come in part from the device.
type Detection struct {
	Address string `json:"address"`
	// Found says that there is something to print on, or that may be. Without Candidates and InUse, Summary names a setting or a fault that
	// keeps the printer from printing.
	Found bool `json:"found"`
	// Summary says in a sentence or two what is there, and what to do if Device is empty.
	Summary string `json:"summary"`
	Model   string `json:"model,omitempty"`
	// Languages are those that Device would use, the best first: values of the URI option speaks, or pwg or urf.
	Languages []string `json:"languages"`
	// DPI is the resolution at which pages would be rendered, and Media the paper. Both are missing if they are not known.
	DPI   int    `json:"dpi,omitempty"`
	Media string `json:"media,omitempty"`
	// LabelLength is the length of the labels in millimeters, if only their width is not known.
	LabelLength float64 `json:"label_length_mm,omitempty"`
	// Device is the proposed URI, and Promise is that of its candidate. Both are empty if there is none.
	Device  string `json:"device,omitempty"`
	Promise string `json:"promise,omitempty"`
	// Candidates are the ways to reach the printer, the best first.
	Candidates []Candidate `json:"candidates"`
	// Ask is "language" if a port is open and only a person knows what the printer speaks. The first candidate's URI then has a
	// query, and lacks only &speaks=LANGUAGE.
	Ask string `json:"ask,omitempty"`
	// Tried says what was asked, and what came of it.
	Tried []Probe `json:"tried"`
	// InUse says that this cluster drives the device already, so it was not contacted. UsedBy is the printer that has it, if the
	// caller has a role there.
	InUse  bool   `json:"in_use,omitempty"`
	UsedBy string `json:"used_by,omitempty"`
}

// A Candidate is a device URI that a [Detection] has found.
type Candidate struct {
	Device string `json:"device"`
	// ShortDevice is Device without the options that printq detects by itself. Store this one, so that a replaced printer is noticed.
	ShortDevice string `json:"short_device,omitempty"`
	// Class is the expected device class.
	Class string `json:"class"`
	// Promise is a keyword for what printq can promise there, and Note says that and more in sentences.
	Promise string `json:"promise"`
	Note    string `json:"note"`
}

// A Probe is one step of a [Detection].
type Probe struct {
	What   string `json:"what"`
	Result string `json:"result"`
}
