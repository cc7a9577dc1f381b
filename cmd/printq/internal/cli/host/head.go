package host

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/member"
	"printq/internal/texts"
	"printq/printer"
	"printq/printer/agent"
	"printq/printer/device"
)

// headFlags are the flags of printq head.
type headFlags struct {
	listen, device, data, secretFile string
	log                              loggingFlags
	version                          string // of this program; it is not a flag
}

func HeadCmd(a *cli.App) *cobra.Command {
	f := &headFlags{version: a.Version}
	c := &cobra.Command{
		Use:   "head --device URI --data DIR [--listen ADDR]",
		Short: "Run a print agent for a USB, serial or raw TCP printer",
		Long: `Run a print agent on the computer next to a printer. Use an agent for a printer that keeps no record
of what it has printed. The agent keeps that record, so that a member's failure does not lose or
duplicate pages. No other software may use the printer.

On its first start, the agent creates a key, and writes a secret to DIR/secret. On every member, add
the line "head://HOST SECRET" to the file given by printq serve --device-secrets.` + settingsHelp,
		Example: `  printq head --listen :8634 --device file:/dev/usb/by-id/NAME --data /var/lib/printq-head
  printq printer add receipts head://till-3:8634`,
		Args: cobra.NoArgs,
		RunE: configured(a, &f.log, f.run),
	}
	f.register(c.Flags())
	return c
}

func (f *headFlags) register(p *pflag.FlagSet) {
	addConfigFlag(p)
	p.StringVar(&f.listen, "listen", "127.0.0.1:8634", "listen on `ADDR` for connections from members")
	p.StringVar(&f.device, "device", "", "print on the device at `URI`: a port that printq site ports lists, or socket://HOST")
	p.StringVar(&f.data, "data", "", "store the record of printed pages in `DIR`, which is created if needed; do not delete it")
	p.StringVar(&f.secretFile, "secret-file", "", "read the secret from `FILE` (default DIR/secret, created if it does not exist)")
	f.log.register(p)
}

// check checks the flags and returns the printer, which is not connected yet.
func (f *headFlags) check() (device.Stream, error) {
	switch {
	case f.device == "":
		return nil, cli.Usage("--device is missing: name the printer, such as socket://HOST or a URI that printq site ports lists")
	case f.data == "":
		return nil, cli.Usage("--data is missing: name the directory where the print agent keeps its data")
	}
	if err := member.CheckAddress("--listen", f.listen); err != nil {
		return nil, cli.Usage("%v", err)
	}
	opened, err := printer.Open(f.device)
	if err != nil {
		return nil, cli.Usage("--device: %v", err)
	}
	stream, ok := opened.(device.Stream)
	if !ok {
		return nil, cli.Usage("--device %s needs no print agent: use printq printer add NAME %s", f.device, cli.ShellWord(f.device))
	}
	return stream, nil
}

// dryRun makes the checks of a start that open no port and write nothing.
func (f *headFlags) dryRun() error {
	_, err := f.check()
	if err == nil {
		_, err = f.log.logger(io.Discard)
	}
	if err == nil && f.secretFile != "" {
		_, err = f.secret("")
	}
	return err
}

func (f *headFlags) run(ctx context.Context, stderr io.Writer) error {
	stream, err := f.check()
	if err != nil {
		return err
	}
	logger, err := f.log.logger(stderr)
	if err != nil {
		return err
	}
	warnOfRoot(logger, f.data)
	certificate, identity, err := agent.LoadKey(f.data)
	if err != nil {
		return err
	}
	secret, err := f.secret(identity)
	if err != nil {
		return err
	}
	server, err := agent.NewServer(identity, agent.Options{Dir: f.data, Printer: stream, URI: f.device, Secret: secret, Version: f.version})
	if err != nil {
		return err
	}
	err = f.serve(ctx, server, certificate, logger, identity)
	return errors.Join(err, server.Close())
}

// drainHead gives the printer time for the pages that it has, even after ctx has ended.
func drainHead(ctx context.Context, server *agent.Server) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), agent.FinishTime)
	defer cancel()
	server.Drain(ctx)
}

func (f *headFlags) serve(ctx context.Context, server *agent.Server, c tls.Certificate, logger *slog.Logger, identity string) error {
	l, err := net.Listen("tcp", f.listen)
	if err != nil {
		return fmt.Errorf("listen on %s: %w: choose another address with --listen", f.listen, err)
	}
	h := &http.Server{Handler: server, TLSConfig: agent.TLSConfig(c), ReadHeaderTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 64 << 10}
	h.ErrorLog = slog.NewLogLogger(logger.Handler(), slog.LevelInfo)
	logger.Info("print head", "version", f.version, "listen", l.Addr(), "device", f.device, "data", f.data, "identity", identity)
	done := make(chan error, 1)
	go func() { done <- h.ServeTLS(l, "", "") }()
	defer notify(ctx, logger, func() (string, error) {
		server.Ping()
		return fmt.Sprintf("listening on %s for %s", l.Addr(), f.device), server.Err()
	})()
	select {
	case <-ctx.Done():
		logger.Info("stopping: the current page has 5 s to finish", "extra_while_printing", agent.FinishTime)
		drainHead(ctx, server)
	case <-server.Failed():
		err = server.Err()
	case err := <-done:
		drainHead(ctx, server)
		return fmt.Errorf("serve: %w", err)
	}
	stop, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	if h.Shutdown(stop) != nil {
		_ = h.Close()
	}
	<-done
	return err
}

// secret reads the secret from its file. Without --secret-file it makes one at the first start.
func (f *headFlags) secret(identity string) (string, error) {
	path := f.secretFile
	if path == "" {
		path = filepath.Join(f.data, "secret")
	}
	raw, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) && f.secretFile == "" {
		raw = []byte(agent.NewSecret(identity))
		err = os.WriteFile(path, raw, 0o600)
	}
	secret := texts.Word(raw)
	switch {
	case err != nil:
		return "", fmt.Errorf("the print agent's secret: %w", err)
	case secret == "":
		return "", fmt.Errorf("the print agent's secret: %s is empty", path)
	}
	return secret, nil
}
