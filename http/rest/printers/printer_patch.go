package printers

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	nethttp "net/http"
	"reflect"
	"slices"
	"strings"

	"printq/http/api"
	"printq/http/rest/call"
	"printq/printer/printersetting"
	"printq/printer/ticket"
	"printq/printer/uri"
	devicefield "printq/printer/uri/field"
	"printq/queue"
	"printq/queue/queuepb"
)

// A patch is an [api.PrinterPatch] whose values are not decoded yet.
type patch map[string]json.RawMessage

// patched is what a patch is merged into. Of the fields beside the settings, nil means unchanged.
type patched struct {
	api.PrinterSettings
	Info     *string   `json:"info"`
	Location *string   `json:"location"`
	Networks *[]string `json:"networks"`
	Plain    *[]string `json:"plain_networks"`
	// DeviceSettings holds changes to parts of the devices' URIs, by URI.
	DeviceSettings map[string]map[string]string `json:"device_settings"`
}

// maxMerges is how often a patch is merged anew because somebody else has changed the printer in between.
const maxMerges = 100

// patchPrinter changes some settings of a printer. With If-None-Match: *, it creates the printer.
//
// The command holds all settings, and takes effect only if the printer is still the one that the patch was merged into.
func (h *Handler) patchPrinter(w *call.Response, r *nethttp.Request) error {
	name := r.PathValue("printer")
	var body patch
	asked, err := conditionOf(r)
	if err := cmp.Or(err, call.CheckText("the printer's name", name), h.ReadJSON(w, r, &body)); err != nil {
		return err
	}
	for merges := 1; ; merges++ {
		old, err := h.patchTarget(r, name, asked)
		if err != nil {
			return err
		}
		cmd, err := h.patchCommand(name, old, body)
		if err != nil {
			return err
		}
		answer, err := h.ProposeAction(w, r, cmd)
		if errors.Is(err, queue.ErrCondition) && merges < maxMerges {
			continue // patchTarget sees the change, and whether the client's condition still holds
		}
		w.At = answer.Position
		if err != nil {
			return err
		}
		return h.showPrinter(w, r)
	}
}

// patchTarget returns the printer as it is now, if it meets the client's condition; nil if it is to be created.
func (h *Handler) patchTarget(r *nethttp.Request, name string, asked *queuepb.Precondition) (*queue.Printer, error) {
	if asked.GetAbsent() && !h.node.Access().HasPrinter(name) { // Apply decides
		return nil, queue.Unmet(asked, name, nil)
	}
	if _, err := h.Barrier(r.Context()); err != nil {
		return nil, err
	}
	switch p, err := h.node.Printer(name); {
	case err == nil:
		return p.Printer, queue.Unmet(asked, name, p.Printer)
	case asked.GetAbsent() && errors.Is(err, queue.ErrNoPrinter):
		return nil, queue.Unmet(asked, name, nil)
	default:
		return nil, err
	}
}

// patchCommand returns the command that patches a printer, provided that it is still old. Nil means that it does not exist.
func (h *Handler) patchCommand(name string, old *queue.Printer, body patch) (*queuepb.Command, error) {
	var v patched
	if stored := old.GetSettings(); stored != nil {
		printersetting.Format(&v.PrinterSettings, stored)
	}
	if err := v.merge(body); err != nil {
		return nil, err
	}
	if len(v.DeviceSettings) > 0 {
		if err := v.changeDevices(); err != nil {
			return nil, err
		}
	}
	m := &queuepb.SetPrinter{Name: name, Info: v.Info, Location: v.Location, Condition: unchanged(old)}
	m.Networks, m.PlainNetworks = networksOf(v.Networks), networksOf(v.Plain)
	var badSettings, badCause error
	m.Settings, badSettings = h.settingsOf(&v.PrinterSettings, old.GetSettings().GetDevices()...)
	m.Cause, badCause = call.CauseOf(v.Cause)
	badAddress := checkAddresses(devicesOf(&v.PrinterSettings), old.GetSettings().GetDevices())
	return &queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: m}}, cmp.Or(badAddress, badSettings, badCause, checkDescription(v.Info, v.Location))
}

func networksOf(list *[]string) *queuepb.Networks {
	if list == nil {
		return nil
	}
	m := &queuepb.Networks{}
	for _, network := range *list {
		m.Prefixes = append(m.Prefixes, prefixOf(network))
	}
	return m
}

// merge applies a JSON merge patch (RFC 7396).
func (v *patched) merge(body patch) error {
	fields := map[string]reflect.Value{}
	for _, f := range reflect.VisibleFields(reflect.TypeFor[patched]()) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" {
			fields[name] = reflect.ValueOf(v).Elem().FieldByIndex(f.Index)
		}
	}
	if body["device"] != nil {
		v.Devices = nil
	}
	for _, name := range slices.Sorted(maps.Keys(body)) {
		field, known := fields[name]
		if !known {
			return call.Invalid("a printer has no setting %.64q: use %s", name, strings.Join(slices.Sorted(maps.Keys(fields)), ", "))
		}
		if err := mergeField(name, field, body[name]); err != nil {
			return call.Invalid("%s: %v", name, err)
		}
	}
	v.InDoubt = cmp.Or(v.InDoubt, "wait") // in a PUT, empty would keep hold
	return nil
}

// changeDevices applies DeviceSettings to a copy of the devices.
func (v *patched) changeDevices() (err error) {
	changed := slices.Clone(v.Devices)
	for _, device := range slices.Sorted(maps.Keys(v.DeviceSettings)) {
		i := slices.Index(v.Devices, device)
		if i < 0 {
			return call.Invalid("device_settings: the printer has no device %.200q: name each by its whole URI", uri.Redact(device))
		}
		if changed[i], err = devicefield.Change(device, v.DeviceSettings[device]); err != nil {
			return call.AsInvalid(err)
		}
	}
	v.Devices = changed
	return nil
}

func mergeField(name string, field reflect.Value, value json.RawMessage) error {
	null := string(value) == "null"
	if options, ok := field.Addr().Interface().(*map[string]string); ok && !null {
		return mergeOptions(options, value, name == "defaults")
	}
	field.SetZero()
	if null && field.Kind() == reflect.Pointer {
		field.Set(reflect.New(field.Type().Elem()))
		return nil
	}
	return json.Unmarshal(value, field.Addr().Interface())
}

// mergeOptions changes offers or defaults. Defaults have several spellings, so duplex has to replace a stored sides.
func mergeOptions(options *map[string]string, value json.RawMessage, defaults bool) (err error) {
	var changes map[string]*string
	if err := json.Unmarshal(value, &changes); err != nil {
		return errors.New("want an object whose values are strings or null")
	}
	set := map[string]string{}
	for name, value := range changes {
		switch option := ticket.Find(name); {
		case value != nil:
			set[name] = *value
		case defaults && option != nil:
			delete(*options, option.Name)
		default:
			delete(*options, name)
		}
	}
	if defaults {
		if set, err = ticket.ParseDefaults(set); err != nil {
			return err
		}
	}
	if *options == nil {
		*options = map[string]string{}
	}
	maps.Copy(*options, set)
	return nil
}
