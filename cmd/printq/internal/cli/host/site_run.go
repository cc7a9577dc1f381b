package host

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"printq/cmd/printq/internal/cli"
	"printq/printer/reach"
	"printq/printer/site"
)

// siteFlags are the flags of printq site run. Most of them are the agent's options, which check completes.
type siteFlags struct {
	site.Options
	deviceSecrets string
	log           loggingFlags
	// report is set in a Windows service, and publishes the status until ctx ends.
	report func(ctx context.Context, status func() string)
}

func SiteRunCmd(a *cli.App) *cobra.Command {
	f := &siteFlags{Options: site.Options{Version: a.Version}}
	c := &cobra.Command{
		Use: "run --data DIR", Short: "Run a site's agent",
		Long: `Run a site's agent until SIGTERM or Ctrl-C. Enroll the computer with printq site join first. Unless
you joined with --data, the service printq-site runs this command for you.

The agent connects to the cluster and serves all printers at the site. It does not listen on any
port.

The cluster can use only the addresses and files that --device-net and --device-path allow. The
defaults are:

  - the printing ports in private networks: 515, 631, 9100 to 9102, 9143, and 161 for SNMP
  - USB, parallel and serial ports` + settingsHelp,
		Example: "  printq site run --data /var/lib/printq-site",
		Args:    cobra.NoArgs,
		RunE:    configured(a, &f.log, f.run),
	}
	f.register(c.Flags())
	f.addServiceFlag(c)
	return c
}

func (f *siteFlags) register(p *pflag.FlagSet) {
	addConfigFlag(p)
	p.StringVar(&f.Dir, "data", "", "data directory `DIR` from printq site join, which holds the site's key and the record of printed pages; do not copy or delete it")
	f.registerNetwork(p)
	p.StringVar(&f.deviceSecrets, "device-secrets", "", "read SNMP communities from `FILE`, with lines such as snmp://HOST COMMUNITY")
	f.log.register(p)
}

// registerNetwork adds the flags that printq site join has, too.
func (f *siteFlags) registerNetwork(p *pflag.FlagSet) {
	p.StringVar(&f.Proxy, "proxy", "", "connect through the HTTP proxy at `URL`, such as http://USER:PASSWORD@proxy:3128 (default HTTPS_PROXY)")
	p.StringArrayVar(&f.Addresses, "address", nil, "connect to the cluster at `ADDR`, which is HOST:PORT or a URL; repeatable (default the addresses in the code)")
	p.StringArrayVar(&f.Reach.Nets, "device-net", nil, "restrict device addresses to `NET`, such as 192.168.1.0/24 or 192.168.1.50:9100; repeatable (default the printing ports in private networks)")
	p.StringArrayVar(&f.Reach.Paths, "device-path", nil, "restrict device files to `PATH` and the files under it; repeatable (default USB, parallel and serial ports)")
}

// check checks the flags and completes the options. It opens no connection and writes nothing.
func (f *siteFlags) check(stderr io.Writer) (err error) {
	if f.Dir == "" {
		return cli.Usage("--data is missing: name the directory where the agent keeps its data")
	}
	if f.Logger, err = f.log.logger(stderr); err != nil {
		return err
	}
	if f.deviceSecrets != "" {
		if f.Reach.Secrets, err = reach.ReadSecrets(f.deviceSecrets); err != nil {
			return cli.Usage("%v", err)
		}
	}
	return f.checkNetwork()
}

func (f *siteFlags) dryRun() error { return f.check(io.Discard) }

// checkNetwork checks the flags of registerNetwork, and makes the paths absolute.
func (f *siteFlags) checkNetwork() (err error) {
	for i, path := range f.Reach.Paths {
		if path == "" {
			return cli.Usage("--device-path is empty: name a file or directory, such as /dev/usb")
		}
		if f.Reach.Paths[i], err = site.AbsPath(path); err != nil {
			return fmt.Errorf("--device-path: %w", err)
		}
	}
	if err := f.Check(); err != nil {
		return cli.Usage("%v", err)
	}
	return nil
}

func (f *siteFlags) run(ctx context.Context, stderr io.Writer) error {
	if err := f.check(stderr); err != nil {
		return err
	}
	warnOfReaders(f.Logger, f.deviceSecrets)
	warnOfRoot(f.Logger, f.Dir)
	a, err := site.New(f.Options)
	if err != nil {
		return err
	}
	status := func() string {
		a.Ping()
		return statusLine(a.Status())
	}
	if f.report != nil {
		f.Logger.Info("the service has started", "version", f.Version)
		defer f.Logger.Info("the service has stopped")
		defer background(ctx, func(ctx context.Context) {
			f.report(ctx, status)
			f.Logger.Info("the service is stopping")
		})()
	}
	// The agent is ready before it is connected, or a line that is down would hold up the boot and every upgrade.
	defer notify(ctx, f.Logger, func() (string, error) { return status(), nil })()
	return a.Run(ctx)
}

// connected begins the status line of an agent that has a tunnel. printq site join waits for it.
const connected = "connected"

func statusLine(s site.Status) string {
	line := "not connected as site " + s.Site
	if s.Connected > 0 {
		line = fmt.Sprintf("%s to %d of %d members as site %s", connected, s.Connected, s.Members, s.Site)
	}
	if s.Problem != "" {
		line += ": " + s.Problem
	}
	return line
}
