// Package host has the commands that set up and run servers on this machine.
package host

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/config"
	"printq/cmd/printq/internal/logbuffer"
	"printq/cmd/printq/internal/member"
	"printq/cmd/printq/internal/secret"
	"printq/http/access"
	"printq/http/raw"
	"printq/node"
)

// serveFlags are the flags of printq serve. Most of them are the member's configuration.
type serveFlags struct {
	member.Config
	secret        secret.Source
	log           loggingFlags
	exitWithStdin bool
}

func ServeCmd(a *cli.App) *cobra.Command {
	f := &serveFlags{Config: member.Config{Version: a.Version}}
	c := &cobra.Command{
		Use:   "serve --data DIR [--join INVITATION | --id N --cluster 1=ADDR,2=ADDR,3=ADDR]",
		Short: "Run a member of a cluster",
		Long: `Run one member of a cluster until SIGTERM or Ctrl-C. The member then finishes the page in the printer, hands leadership
over to another member, and exits.

Start each member of a new cluster with the same --cluster list, in any order: they wait for each other. Members on
different machines also need the same secret: see printq secret --help.

To join a running cluster, start the new member with the line that printq member add prints. Where the package is installed,
use printq setup instead.

Later starts need neither --join nor --id, --cluster and the secret: the data directory says who the member is. Without
--http and --peer, the member listens where it did last.` + settingsHelp,
		Example: `  printq serve --id 1 --data /var/lib/printq --http 127.0.0.1:8631 --peer 127.0.0.1:8632 --cluster 1=127.0.0.1:8632`,
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			file, err := namedConfig(a, c)
			if err == nil {
				err = f.configure(c.LocalFlags(), a.Getenv, file)
			}
			return f.log.serve(c.ErrOrStderr(), err, func(messages *logbuffer.Buffer) error {
				f.DroppedMessages = messages.Dropped
				return f.run(c.Context(), c.InOrStdin(), messages)
			})
		},
	}
	f.register(c)
	return c
}

func (f *serveFlags) register(c *cobra.Command) {
	p := c.Flags()
	addConfigFlag(p)
	p.Uint64Var(&f.ID, "id", 0, "number `N` of this member, from 1; it never changes")
	p.Uint64Var(&f.BootstrapID, "bootstrap-id", 0, "like --id, but `N` and --cluster are ignored if the data directory has a member or --join is given; for pods that share a template")
	p.StringVar(&f.Dir, "data", "", "keep all data in `DIR`, which is created if it does not exist")
	p.Func("cluster", "members of the new cluster by their --peer addresses, or where those of the old one have moved to: `ID=HOST:PORT,...`", f.setMembers)
	p.BoolVar(&f.Spare, "spare", false, "with --join: vote only in the place of a member that has been silent for ten minutes")
	p.Func("join", "join a running cluster by the `INVITATION` that printq member add prints", f.setJoin)
	p.StringVar(&f.secret.File, "secret-file", "", "read the cluster's secret, the same for all members, from `FILE` (environment: PRINTQ_SECRET); see printq secret")

	p.StringVar(&f.HTTP, "http", "", "listen on `ADDR` for clients (HTTP and IPP); those on other hosts have to use TLS (default the last one, at first 127.0.0.1:8631; with --join, port 8631 of the address from which this machine reaches the cluster)")
	p.StringVar(&f.Peer, "peer", "", "listen on `ADDR` for the other members (default the last one, at first port 8632 of the default address for clients)")
	p.StringVar(&f.AdvertiseHTTP, "advertise-http", "", "tell clients to connect to `ADDR` instead of --http")
	p.StringVar(&f.AdvertisePeer, "advertise-peer", "", "tell the other members to connect to `ADDR` instead of --peer")
	p.StringVar(&f.Zone, "zone", "", "this member may fail together with others in `PLACE`, such as a building; see printq printer edit --durability")
	p.BoolVar(&f.Insecure, "insecure", false, "for trials: let anybody do anything, also without encryption")
	p.StringSliceVar(&f.Hosts, "host", nil, "let clients call this member `NAME`, beside its addresses; NAME:PORT if web pages come through a proxy there; repeatable")
	p.StringSliceVar(&f.Origins, "allow-origin", nil, "let web pages from `URL`, such as https://ward.example, call the API with an access token; repeatable")
	p.StringSliceVar(&f.Proxies, "proxy", nil, "accept the PROXY protocol from load balancers in `NET`, such as 10.0.0.5 or 10.0.0.0/29; repeatable")

	p.StringVar(&f.IPP, "ipp", "", "listen on `ADDR` as on --http, for clients that insist on the standard port 631")
	p.StringVar(&f.IPPS, "ipps", "", "listen on `ADDR` as on --http, for clients that expect a separate port for TLS")
	p.StringVar(&f.CertFile, "tls-cert", "", "certificate for clients, a PEM `FILE` (default one signed by the cluster's authority)")
	p.StringVar(&f.KeyFile, "tls-key", "", "key of --tls-cert, a PEM `FILE`")
	p.StringVar(&f.LPD, "lpd", "", "listen on `ADDR` for LPD (standard port: 515)")
	p.Var(config.Repeatable(f.addRaw), "raw", "print raw documents that arrive at this address: `HOST:PORT=PRINTER` (standard port: 9100); repeatable. "+
		"Add ,end=cut or ,end=label for clients that keep the connection open")
	p.BoolVar(&f.Advertise, "advertise", false, "announce the printers on the local network (DNS-SD, Bonjour) while this member leads")
	p.BoolVar(&f.ClaimMopria, "claim-mopria", false, "tell clients that the printers are Mopria certified, which Windows asks for; printq is not certified")
	p.StringArrayVar(&f.FetchFrom, "fetch-from", nil, "let IPP clients print documents from below `URI`, such as http://HOST/FOLDER/; repeatable")

	p.Int64Var(&f.MaxDocument, "max-document", 0, "refuse documents larger than `BYTES` (default 4 GiB - 1)")
	p.Uint64Var(&f.LowDisk, "low-disk", 1<<30, "refuse large documents and floods while less than `BYTES` of disk space are free")
	p.Uint64Var(&f.RetainEntries, "log-retain", 10_000, "keep `N` log entries for members that are behind; others get a snapshot")
	p.DurationVar(&f.EraseWithin, "erase-within", time.Hour, "erase a document from all files within `TIME` after it is no longer kept; a member that is away for a third of it may need a snapshot")
	p.DurationVar(&f.RequestTimeout, "request-timeout", 30*time.Second, "wait at most `TIME` for a request to be committed")

	p.StringArrayVar(&f.DevicePaths, "device-path", nil, "let devices use files at and below `PATH`; repeatable (default only trays, where a member on loopback was started)")
	p.StringArrayVar(&f.DeviceNets, "device-net", nil, "let devices have only addresses in `NET`, such as 10.1.0.0/16 or 127.0.0.1:9100; repeatable (default all but this host)")
	p.StringVar(&f.DeviceSecrets, "device-secrets", "", "read passwords of devices from `FILE`, with lines such as ipps://USER@HOST PASSWORD or snmp://HOST COMMUNITY")
	p.DurationVar(&f.Poll, "poll", 2*time.Minute, "ask each idle printer for its state and supplies every `TIME` while this member leads; 0: never")

	p.DurationVar(&f.Sessions.Time, "session-time", access.SessionTime, "end a session `TIME` after its sign-in")
	p.DurationVar(&f.Sessions.Idle, "session-idle", 0, "end a session in the console when nobody has used it for `TIME` (default never)")
	p.BoolVar(&f.SessionEndsWithBrowser, "session-ends-with-browser", false, "let browsers forget their session when they are closed")

	f.registerLDAP(p)
	f.registerOIDC(p)
	f.log.register(p)
	p.StringVar(&f.Pprof, "pprof", "", "serve Go's profiles (/debug/pprof) on loopback address `ADDR`")
	p.BoolVar(&f.exitWithStdin, "exit-with-stdin", false, "stop when standard input ends")
	_ = p.MarkHidden("exit-with-stdin")
}

// setMembers parses the value of --cluster.
func (f *serveFlags) setMembers(list string) error {
	f.Members = map[uint64]string{}
	if list == "" {
		return nil
	}
	for item := range strings.SplitSeq(list, ",") {
		id, addr, _ := strings.Cut(strings.TrimSpace(item), "=")
		n, err := strconv.ParseUint(id, 10, 64)
		if _, _, errAddr := net.SplitHostPort(addr); err != nil || errAddr != nil || n == 0 {
			return errors.New("want ID=HOST:PORT,..., such as 1=127.0.0.1:8632")
		}
		if f.Members[n] != "" {
			return errors.New("member " + id + " is listed twice")
		}
		f.Members[n] = addr
	}
	return nil
}

// setJoin parses the value of --join.
func (f *serveFlags) setJoin(text string) error {
	i, err := access.ParseInvitation(text)
	// Pods share their variables, so a mistyped invitation for one must not stop the others from starting.
	// Variables are read in alphabetical order, so BootstrapID and Dir are already set.
	if err != nil && f.BootstrapID != 0 {
		if known, _ := node.Identify(f.Dir); known.Member != 0 {
			return nil
		}
	}
	f.Join = &i
	return err
}

// addRaw parses a value of --raw.
func (f *serveFlags) addRaw(text string) error {
	addr, printer, _ := strings.Cut(text, "=")
	printer, option, hasOption := strings.Cut(printer, ",")
	end := map[string]raw.End{"end=cut": raw.EndAtCut, "end=label": raw.EndAtLabel, "end=^xz": raw.EndAtLabel}[strings.ToLower(option)]
	if hasOption && end == "" {
		return fmt.Errorf("unknown option %q: want end=cut or end=label", option)
	}
	if addr == "" || printer == "" {
		return errors.New("it names no printer: want HOST:PORT=PRINTER, such as 127.0.0.1:9100=labels")
	}
	f.Raw = append(f.Raw, member.RawPort{Addr: addr, Printer: printer, End: end})
	return nil
}

// configure sets the flags that the command line leaves out.
func (f *serveFlags) configure(flags *pflag.FlagSet, getenv func(string) string, file *config.File) error {
	if err := config.FromEnvironment(flags, getenv); err != nil {
		return cli.Usage("%v", err)
	}
	if f.secret.Text = getenv(secret.Env); f.secret.Text != "" {
		flags.Lookup("secret-file").Changed = true // the environment wins over the file here, too
	}
	return asUsage(file.Apply(flags))
}

// dryRun makes the checks of a start that open no port and write nothing. It reports whether the member has yet to be set up.
func (f *serveFlags) dryRun() (empty bool, err error) {
	if empty, err = f.DryRun(); err != nil {
		return false, cli.Usage("%v", err)
	}
	if _, err := f.log.logger(io.Discard); err != nil {
		return false, err
	}
	if _, err := f.findSecret(f.secret.Find); !errors.Is(err, secret.ErrNone) {
		return empty, err
	}
	return empty, nil
}

func (f *serveFlags) run(ctx context.Context, stdin io.Reader, stderr io.Writer) error {
	if err := f.Recall(); err != nil {
		return err
	}
	if err := f.Check(); err != nil {
		return cli.Usage("%v", err)
	}
	logger, err := f.log.logger(stderr)
	if err != nil {
		return err
	}
	if f.Secret, err = f.findSecret(f.secret.FindOrMake); err != nil {
		return err
	}
	if f.exitWithStdin {
		ctx = untilEOF(ctx, stdin)
	}
	warnOfReaders(logger, f.secret.File, f.DeviceSecrets, f.KeyFile, f.LDAP.PasswordFile, f.OIDC.SecretFile)
	warnOfRoot(logger, f.Dir)
	m, err := member.New(ctx, f.Config, logger)
	if err != nil {
		return err
	}
	return m.Run(ctx)
}

// warnOfReaders says which of the files with secrets other users of this machine can read. An empty path stands for none.
func warnOfReaders(logger *slog.Logger, paths ...string) {
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil && runtime.GOOS != "windows" && info.Mode().Perm()&0o004 != 0 {
			logger.Warn("other users of this machine can read a secret: use chmod 600", "file", path)
		}
	}
}

// findSecret finds the cluster's secret. Members on other machines cannot find one that was made here.
func (f *serveFlags) findSecret(find func() (string, error)) (string, error) {
	if f.Joined && !f.secret.Given() && !f.PeersOnLoopback() {
		return secret.New(), nil // the others know it by its key
	}
	if !f.secret.Given() && !f.PeersOnLoopback() {
		return "", cli.Usage("members on other machines need the same secret as this one: make one with `(umask 077; printq secret > FILE)`, " +
			"copy it to all of them, and name it with --secret-file FILE")
	}
	return find()
}

// untilEOF returns a context that is canceled when r ends.
func untilEOF(ctx context.Context, r io.Reader) context.Context {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		_, _ = io.Copy(io.Discard, r)
		cancel()
	}()
	return ctx
}
