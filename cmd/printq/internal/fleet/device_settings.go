package fleet

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"printq/http/api"
	"printq/internal/texts"
	"printq/printer"
	"printq/printer/language"
	"printq/printer/printersetting"
	"printq/printer/uri"
	"printq/printer/uri/field"
)

// DeviceSettings names the flags and columns that change a part of a device URI. The kind comes first, because it can reset the others.
var DeviceSettings = []string{kindColumn, paperColumn, dpiColumn}

// KindNames lists the kinds of printer, for a sentence.
func KindNames() string {
	var names []string
	for _, k := range language.Kinds {
		names = append(names, k.Name)
	}
	return strings.Join(names[:len(names)-1], ", ") + " or " + names[len(names)-1]
}

// ParsePaper returns a size as the URI option media takes it. People also type 100 × 50 mm.
func ParsePaper(typed string) (string, error) {
	size := field.Compact(typed)
	if _, err := printer.Open(uri.With("socket://printer.invalid?speaks=zpl", "media", size)); err != nil { // which does not connect
		return "", fmt.Errorf("want a size with its unit, such as 100x50mm, 4x6in or 58mm, got %.64q", typed)
	}
	return size, nil
}

var resolution = texts.LazyRegexp(`(?i)^(\d+)(?:\.00?)?(?:x(\d+))?(?:dpi)?$`)

// ParseDPI reads a resolution, such as 300, 300 dpi or 300x300.
func ParseDPI(typed string) (int, error) {
	if m := resolution().FindStringSubmatch(field.Compact(typed)); m != nil && cmp.Or(m[2], m[1]) == m[1] {
		if dpi, _ := strconv.Atoi(m[1]); dpi >= 72 && dpi <= 1200 {
			return dpi, nil
		}
	}
	return 0, fmt.Errorf("want one resolution from 72 to 1200, such as 203 or 300, got %.64q", typed)
}

// parseSetting returns one of DeviceSettings as [field.Change] takes it.
func parseSetting(name, typed string) (map[string]string, error) {
	switch k := language.KindNamed(typed); {
	case name == kindColumn && k == nil:
		return nil, fmt.Errorf("want %s, got %.64q", KindNames(), typed)
	case name == kindColumn && k.Asked:
		return map[string]string{"language": k.Name}, nil
	case name == kindColumn:
		return map[string]string{"language": k.Language}, nil
	case name == paperColumn && typed == "":
		return map[string]string{"media": ""}, nil
	case name == paperColumn:
		size, err := ParsePaper(typed)
		return map[string]string{"media": size}, err
	case typed == "":
		return map[string]string{"dpi": ""}, nil
	}
	dpi, err := ParseDPI(typed)
	return map[string]string{"dpi": strconv.Itoa(dpi)}, err
}

// WithSetting changes one of DeviceSettings in each device whose URI has such options. An empty paper or dpi restores the default.
func WithSetting(devices []string, name, typed string) ([]string, error) {
	if !slices.ContainsFunc(devices, field.HasOptions) {
		return nil, errors.New("only socket:, lpd: and file: devices have this setting; other printers report it themselves")
	}
	setting, err := parseSetting(name, strings.TrimSpace(typed))
	if err != nil {
		return nil, err
	}
	devices = slices.Clone(devices)
	for i, device := range devices {
		staysOffice := setting["language"] == "pcl" && allForSheets(uri.Get(device, "speaks")) // it may have a better language than PCL
		if !field.HasOptions(device) || staysOffice {
			continue
		}
		changed, err := field.Change(device, setting)
		if err != nil {
			return nil, err
		}
		if strings.Contains(strings.ToLower(setting["media"]), "x") { // it replaces the length that the printer has reported
			changed = uri.Without(changed, "length")
		}
		before, _ := uri.Parse(device) // the server reports a malformed URI
		after, _ := uri.Parse(changed)
		if before.String() != after.String() { // another order of the options is not a change
			devices[i] = changed
		}
	}
	return devices, nil
}

// applyDeviceSettings puts the columns of DeviceSettings into the rows' devices. An empty cell changes nothing. A cell that cannot be
// used only gets a warning, because inventories have such columns with other meanings, and earlier releases accepted those files.
func (l *List) applyDeviceSettings(current map[string]*api.Printer) {
	rows := map[string]*Row{}
	for _, r := range l.taken() {
		rows[r.Name] = r
	}
	for _, r := range l.taken() {
		old := cmp.Or(current[r.Name], newPrinter())
		devices, base := old.Devices, cmp.Or(r.Cells[aliasColumn], old.AliasOf)
		if cell, given := r.Cells[deviceColumn]; given {
			devices = printersetting.SplitDevices(cell)
			base = r.Cells[aliasColumn]
		}
		for _, name := range DeviceSettings {
			cell := r.Cells[name]
			if cell == "" {
				continue
			}
			changed, err := WithSetting(devices, name, cell)
			if err == nil && checkDevices(devices) == nil {
				err = checkDevices(changed)
			}
			switch {
			case rows[base] != nil && rows[base].Cells[name] == cell: // the alias repeats the cell of its printer
			case base != "":
				l.warn(r.Place, "its %s is ignored, because it is an alias: set that for %s", name, base)
			case err != nil:
				l.warn(r.Place, "its %s is ignored: %v", name, err)
			default:
				devices = changed
				r.Cells[deviceColumn] = strings.Join(devices, " ")
			}
		}
	}
}

// checkDevices returns the error of the first invalid URI. It contacts no device.
func checkDevices(devices []string) error {
	for _, device := range devices {
		if _, err := printer.Open(device); err != nil {
			return err
		}
	}
	return nil
}
