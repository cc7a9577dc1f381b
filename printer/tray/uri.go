package tray

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"printq/printer/reach"
)

// Parse returns the tray for the URI "tray:" + address + "?" + options. Its error says what to write instead.
func Parse(address string, options url.Values, policy *reach.Policy) (*Tray, error) {
	dir, err := url.PathUnescape(strings.TrimPrefix(address, "//"))
	if err != nil {
		return nil, err
	}
	if !filepath.IsAbs(dir) {
		return nil, errors.New("the directory must be absolute, as in tray:/var/spool/tray")
	}
	var o Options
	for name := range options {
		value := options.Get(name)
		if name != "delay" {
			return nil, fmt.Errorf("unknown option %q; a tray has member and delay", name)
		}
		if o.Delay, err = time.ParseDuration(value); err != nil || o.Delay < 0 || o.Delay > time.Hour {
			return nil, fmt.Errorf("delay must be a duration of at most an hour, as in 300ms, got %q", value)
		}
	}
	dir = filepath.Clean(dir)
	if err := policy.CheckTray(dir); err != nil {
		return nil, err
	}
	o.Place = func() (*os.Root, error) { return policy.OpenTray(dir) }
	return New(dir, o), nil
}
