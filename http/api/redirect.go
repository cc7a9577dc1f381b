package api

// A Redirect is the body of POST /v1/printers/{printer}/redirect.
type Redirect struct {
	// To is the printer whose devices print the waiting and future jobs from now on.
	To string `json:"to,omitempty"`
	// Back ends the redirect. It is given instead of To.
	Back bool `json:"back,omitempty"`
	// Force redirects although printq does not know which language the other printer speaks.
	Force bool `json:"force,omitempty"`
	Cause
}

// A Route says where the jobs of a printer come out.
type Route struct {
	// AliasOf is as in PrinterSettings.
	AliasOf string `json:"alias_of,omitempty"`
	// RedirectTo is the printer that an operator has redirected this one to.
	RedirectTo string `json:"redirect_to,omitempty"`
	// PrintsAt is the printer whose devices print the jobs, and PrintsAtLocation is where it stands. Both are empty if the
	// printer's own devices do. For an alias of a redirected printer, PrintsAt is neither AliasOf nor RedirectTo.
	PrintsAt         string `json:"prints_at,omitempty"`
	PrintsAtLocation string `json:"prints_at_location,omitempty"`
	// PausedBy is another printer whose pause keeps the jobs from beginning.
	PausedBy string `json:"paused_by,omitempty"`
	// Pause is about the pause of this printer, or else of PausedBy. It is nil if there is none, or nothing is known about it.
	Pause *Pause `json:"pause,omitempty"`
	// ToAdopt is the first printer on the way that waits to be adopted, which may be this one.
	ToAdopt string `json:"to_adopt,omitempty"`
	// HeldBy is the first printer on the way that holds jobs until their owners release them, which may be this one.
	HeldBy string `json:"held_by,omitempty"`
	// OnlyHolds says that the jobs have no device to print on: they wait to be released at other printers.
	OnlyHolds bool `json:"only_holds,omitempty"`
	// Aliases and RedirectedFrom are the printers that name this one in AliasOf and in RedirectTo.
	Aliases        []string `json:"aliases,omitempty"`
	RedirectedFrom []string `json:"redirected_from,omitempty"`
}

// A Pause says who has paused a printer, and why.
type Pause struct {
	// By is the name of a token or a person, as verified.
	By string `json:"by,omitempty"`
	// For and Why are the first 100 characters of those in the request's [Cause].
	For string `json:"for,omitempty"`
	Why string `json:"why,omitempty"`
}
