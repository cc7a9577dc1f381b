package printers

import (
	"printq/http/api"
	"printq/http/intake"
	"printq/node"
)

// languageWarnings names the devices at which a PDF would be held, because nobody knows what they understand.
func languageWarnings(p *node.PrinterStatus) (warnings []api.Warning) {
	for i, d := range intake.For(p).Devices {
		if d.LanguageUnknown() {
			warnings = append(warnings, api.Warning{Code: "language-unknown", Message: "the printer at " + p.Devices[i].Uri +
				" does not say what it is, so PDFs, images and text may be held: name its kind with printq printer edit " + p.Name + " --kind"})
		}
	}
	return warnings
}
