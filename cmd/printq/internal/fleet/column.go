package fleet

import (
	"slices"
	"strings"
	"unicode"

	"printq/internal/texts"
	"printq/printer/printersetting"
)

// The names of columns that have rules of their own.
const (
	nameColumn     = "name"
	deviceColumn   = "device"
	infoColumn     = "info"
	aliasColumn    = "alias_of"
	holdColumn     = "hold_for_release"
	defaultsColumn = "defaults"
	defaultColumn  = "default"
)

// The names of columns that are no settings, but from which a new printer gets its device or name.
const (
	addressColumn = "ipaddress"
	portColumn    = "portname"
	driverColumn  = "drivername"
	shareColumn   = "sharename"
	siteColumn    = "site"
)

// The names of columns that change a part of a printer's devices.
const (
	kindColumn  = "kind"
	paperColumn = "paper"
	dpiColumn   = "dpi"
)

// columnOf returns the name of the column with a header, or "".
func columnOf(header string) string {
	key := headerKey(header)
	switch key {
	case nameColumn, "printer", "printername", "queue", "queuename":
		return nameColumn
	case addressColumn, "ip", "ipv4", "ipv4address", "ipadresse", "adresseip":
		return addressColumn
	case siteColumn, "sitename":
		return siteColumn
	case portColumn, kindColumn, paperColumn, dpiColumn:
		return key
	}
	for _, s := range printersetting.Table {
		if key != "" && slices.Contains(strings.Fields(headerKey(s.Column)+" "+headerKey(s.Name)+" "+s.Headers), key) {
			return s.Column
		}
	}
	return ""
}

// headerKey reduces a header to its letters and digits in lower case.
func headerKey(header string) string {
	return strings.ToLower(texts.Remove(header, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }))
}
