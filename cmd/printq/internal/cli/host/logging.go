package host

import (
	"bytes"
	"encoding"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/pflag"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/system"
	"printq/internal/texts"
)

// loggingFlags say how a server writes its messages.
type loggingFlags struct{ level, format string }

func (f *loggingFlags) register(p *pflag.FlagSet) {
	p.StringVar(&f.level, "log-level", "info", "minimum `LEVEL` of log messages: debug, info, warn or error")
	p.StringVar(&f.format, "log-format", "text", "write log messages in `FORMAT`: text or json")
}

// logger checks the flags and returns a logger that writes to w.
func (f *loggingFlags) logger(w io.Writer) (*slog.Logger, error) {
	var level slog.Level
	if level.UnmarshalText([]byte(f.level)) != nil {
		return nil, cli.Usage("--log-level must be debug, info, warn or error, got %q", f.level)
	}
	w = withoutTokens{w}
	switch strings.ToLower(f.format) {
	case "text":
		return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: level})), nil
	case "json":
		return slog.New(slog.NewJSONHandler(w, &slog.HandlerOptions{Level: level, ReplaceAttr: asInText})), nil
	}
	return nil, cli.Usage("--log-format must be text or json, got %q", f.format)
}

// withoutTokens replaces the tokens in messages that quote a client. A handler of package slog writes each message in one call.
type withoutTokens struct{ w io.Writer }

func (t withoutTokens) Write(message []byte) (int, error) {
	_, err := io.WriteString(t.w, texts.RedactTokens(string(message)))
	return len(message), err
}

// serve runs a server, unless err says that its configuration is invalid. All output goes through a buffer, including the final
// error, so that the reader of stderr can neither delay nor end the server.
func (f *loggingFlags) serve(stderr io.Writer, err error, run func(*system.LogBuffer) error) error {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // otherwise Go exits when stderr has lost its reader
	messages := system.NewLogBuffer(stderr, f.dropNotice)
	defer messages.Close()
	if logger, err := f.logger(messages); err == nil { // run reports invalid flags
		slog.SetDefault(logger) // for libraries, such as the client of net/http
	}
	if err == nil {
		err = run(messages)
	}
	return f.report(messages, err)
}

// dropNotice returns the message about dropped messages. No --log-level hides it.
func (f *loggingFlags) dropNotice(count uint64) []byte {
	var line bytes.Buffer
	unfiltered := loggingFlags{level: "warn", format: f.format}
	if logger, err := unfiltered.logger(&line); err == nil {
		logger.Warn("log messages were dropped, because standard error did not accept them", "count", count)
	}
	return line.Bytes()
}

// report writes the error that ends a server, if there is one.
func (f *loggingFlags) report(w io.Writer, err error) error {
	switch {
	case err == nil:
		return nil
	case strings.EqualFold(f.format, "json"):
		slog.New(slog.NewJSONHandler(w, nil)).Error("exiting", "error", cli.OneLine(err))
	default:
		cli.PrintError(w, err)
	}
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
