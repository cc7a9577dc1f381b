package config

import (
	"strings"

	"github.com/spf13/pflag"

	"printq/internal/texts"
)

// nearest returns the name of the setting that a wrong key most likely means.
func nearest(key string, settings []*pflag.Flag) (name string) {
	key = strings.ReplaceAll(strings.ToLower(strings.TrimLeft(key, "-")), "_", "-")
	key = key[:min(len(key), 64)]
	least := 0
	for _, f := range settings {
		if d := texts.Distance(key, f.Name); name == "" || d < least {
			name, least = f.Name, d
		}
	}
	return name
}
