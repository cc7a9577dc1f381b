package host

import (
	"encoding"
	"fmt"
	"io"
	"log/slog"
	"strings"

	"github.com/spf13/pflag"

	"printq/cmd/printq/internal/cli"
)

// loggingFlags say how a server writes its messages.
type loggingFlags struct{ level, format string }

func (f *loggingFlags) register(p *pflag.FlagSet) {
	p.StringVar(&f.level, "log-level", "info", "log messages from `LEVEL` on: debug, info, warn or error")
	p.StringVar(&f.format, "log-format", "text", "write log messages in `FORMAT`: text or json")
}

// logger checks the flags and returns a logger that writes to w.
func (f *loggingFlags) logger(w io.Writer) (*slog.Logger, error) {
	var level slog.Level
	if level.UnmarshalText([]byte(f.level)) != nil {
		return nil, cli.Usage("--log-level must be debug, info, warn or error, got %q", f.level)
	}
	switch strings.ToLower(f.format) {
	case "text":
		return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: level})), nil
	case "json":
		return slog.New(slog.NewJSONHandler(w, &slog.HandlerOptions{Level: level, ReplaceAttr: asInText})), nil
	}
	return nil, cli.Usage("--log-format must be text or json, got %q", f.format)
}

// report logs the error that ends a server if the format is JSON, so that every line is JSON.
func (f *loggingFlags) report(w io.Writer, err error) error {
	if err == nil || !strings.EqualFold(f.format, "json") {
		return err
	}
	slog.New(slog.NewJSONHandler(w, nil)).Error("exiting", "error", cli.OneLine(err))
	return &cli.SilentError{Err: err}
}

// asInText makes addresses, durations and states the strings that they are in the text format, not objects and numbers.
func asInText(_ []string, a slog.Attr) slog.Attr {
	switch v := a.Value.Any().(type) {
	case error, encoding.TextMarshaler:
	case fmt.Stringer:
		a.Value = slog.StringValue(fmt.Sprint(v))
	}
	return a
}
