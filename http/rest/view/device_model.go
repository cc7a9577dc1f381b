package view

import (
	"regexp"
	"strconv"
	"strings"
)

// aboutModel matches a device's description that names a model: in quotes from PJL, or before what an IPP printer supports.
// Agents put their own words in front. Records of every release hold these forms, and no other field has the model.
var aboutModel = regexp.MustCompile(`^(?:at site [^:]+: |a print head: )*(?:("(?:[^"\\]|\\.)*")|(.+?): (?:keeps a list|does not support|driven with))`)

// modelOf returns the make and model in a device's description, or "".
func modelOf(about string) string {
	m := aboutModel.FindStringSubmatch(about)
	if m == nil || m[2] == "an IPP printer" {
		return ""
	}
	if model, err := strconv.Unquote(m[1]); err == nil {
		return strings.Trim(model, `" `)
	}
	return m[2]
}
