package printersetting

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"printq/internal/texts"
	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

// Stored are the rows that are not Apart: those that PUT replaces.
var Stored = slices.DeleteFunc(slices.Clone(Table), func(s *Setting) bool { return s.Apart })

// Parse returns the settings of a request as they are stored. It checks each by itself, except for devices and offers.
func Parse(request any) (*queuepb.PrinterSettings, error) {
	stored := new(queuepb.PrinterSettings)
	for _, s := range Stored {
		value, err := s.parse(request)
		if err != nil {
			return nil, err
		}
		s.set(stored, value)
	}
	if stored.Enforce != "" { // the queue compares them with the options of jobs
		for _, o := range stored.Offers {
			o.Value = strings.Join(ticket.Offered(o.Name, o.Value), ",")
		}
	}
	return stored, nil
}

func (s *Setting) parse(request any) (any, error) {
	switch s.Kind {
	case Text:
		return get[string](s, request), texts.CheckText(s.Name, get[string](s, request), queue.MaxText)
	case Keyword:
		return s.ParseKeyword(get[string](s, request))
	case Duration:
		d, err := s.parseDuration(get[string](s, request))
		return int64(d), err
	case Number:
		if n := get[uint32](s, request); n > s.Most {
			return nil, s.badNumber(fmt.Sprint(n))
		}
		return get[uint32](s, request), nil
	case Defaults:
		options, err := ticket.ParseDefaults(get[map[string]string](s, request))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", s.Name, err)
		}
		return options.List(), nil
	case Offers:
		return get[ticket.Options](s, request).List(), nil
	}
	return get[[]string](s, request), nil
}

func (s *Setting) badNumber(text string) error {
	return fmt.Errorf("%s must be a whole number from 0 to %d, got %.64q", s.Name, s.Most, text)
}

// ParseKeyword returns a value of a Keyword as it is stored.
func (s *Setting) ParseKeyword(text string) (string, error) {
	switch {
	case text == "", text == s.Values[0] && !s.StoreDefault:
		return "", nil
	case !slices.Contains(s.Values, text):
		return "", fmt.Errorf("%s must be %s, got %q", s.Name, s.choices(), text)
	}
	return text, nil
}

func (s *Setting) parseDuration(text string) (time.Duration, error) {
	if d, err := texts.Duration(text); text == "" || err == nil && d == 0 {
		return 0, nil
	}
	if s.None != 0 && strings.EqualFold(text, "none") {
		return s.None, nil
	}
	return texts.DurationUpTo(s.Name, text, s.Max)
}

// Format is the inverse of [Parse]. The stored settings must not be nil.
func Format(request any, stored *queuepb.PrinterSettings) {
	settings := queue.SettingsOf(stored)
	for _, s := range Stored {
		if s.Kind == Duration { // a default time must stay a default
			s.set(&settings, get[time.Duration](s, stored))
		}
	}
	Show(request, &settings)
}

// Show writes the settings that are in effect into a printer or a request.
func Show(body any, settings *queue.Settings) {
	for _, s := range Stored {
		switch s.Kind {
		case Keyword:
			if value := get[string](s, settings); value != "" || !s.OmitZero {
				s.set(body, cmp.Or(value, s.Values[0]))
			}
		case Duration:
			if d := get[time.Duration](s, settings); d != 0 || !s.OmitZero {
				s.set(body, d.String())
			}
		case Devices:
			s.set(body, append([]string{}, get[[]string](s, settings)...)) // never null
		default:
			s.set(body, get[any](s, settings))
		}
	}
}
