package printers

import (
	"strings"

	"printq/http/api"
	"printq/http/internal/intake"
	"printq/internal/device/language"
	"printq/node"
)

// languageWarnings names the devices at which a PDF would be held, because nobody knows what they understand.
func languageWarnings(p *node.PrinterStatus) (warnings []api.Warning) {
	for i, d := range intake.For(p).Devices {
		if d.LanguageUnknown() {
			warnings = append(warnings, api.Warning{Code: "language-unknown", Message: "the language of " + p.Devices[i].Uri +
				" is not known, so PDFs, images and text with accents will be held: add speaks=pcl to the printer's device URI, " +
				"or " + strings.Join(language.Keywords()[1:], ", ")})
		}
	}
	return warnings
}
