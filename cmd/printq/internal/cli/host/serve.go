// Package host has the commands that set up and run servers on this machine.
package host

import (
	"cmp"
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
	"printq/cmd/printq/internal/member"
	"printq/cmd/printq/internal/system"
	"printq/http/access"
	"printq/http/raw"
	"printq/node"
)

// serveFlags are the flags of printq serve. Most of them are the member's configuration.
type serveFlags struct {
	member.Config
	secret        config.SecretSource
	log           loggingFlags
	exitWithStdin bool
}

func ServeCmd(a *cli.App) *cobra.Command {
	f := &serveFlags{Config: member.Config{Version: a.Version}}
	c := &cobra.Command{
		Use:   "serve --data DIR [--join INVITATION | --id N --cluster 1=ADDR,2=ADDR,3=ADDR]",
		Short: "Run a server as a member of a cluster",
		Long: `Run a server as a member of a cluster. If you installed the deb or rpm package, use printq setup
instead.

To create a cluster, start each member with the same --cluster list. The members wait for each
other, so the order does not matter. Members on different machines also need the same secret (see
printq secret --help).

To join a running cluster, use the join command from printq member add.

After the first start, the data directory identifies the member, so you can omit --join, --id,
--cluster and the secret. If you omit --http and --peer, the member listens on its previous
addresses.

On SIGTERM or Ctrl-C, the member finishes the page that is printing, transfers leadership to another
member, and exits.` + settingsHelp,
		Example: `  printq serve --id 1 --data /var/lib/printq --http 127.0.0.1:8631 --peer 127.0.0.1:8632 --cluster 1=127.0.0.1:8632`,
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			file, err := namedConfig(a, c)
			if err == nil {
				err = f.configure(c.LocalFlags(), a.Getenv, file)
				packaged := a.Installed != nil && file != nil && file.Path == a.Installed.Config
				f.Service = packaged || a.Getenv("NOTIFY_SOCKET") != ""
			}
			return f.log.serve(c.ErrOrStderr(), err, func(messages *system.LogBuffer) error {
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
	p.Uint64Var(&f.ID, "id", 0, "permanent number `N` of this member, starting at 1")
	p.Uint64Var(&f.BootstrapID, "bootstrap-id", 0, "like --id, but `N` and --cluster are ignored if the data directory has a member or --join is given; for pods that share a template")
	p.StringVar(&f.Dir, "data", "", "keep all data in `DIR`, which is created if it does not exist")
	p.Func("cluster", "the --peer addresses of a new cluster's members, or the new addresses of members that have moved: `ID=HOST:PORT,...`", f.setMembers)
	p.BoolVar(&f.Spare, "spare", false, "with --join: join as a spare, which votes only in place of a member that has been unreachable for ten minutes")
	p.Func("join", "join a running cluster with the `INVITATION` from printq member add", f.setJoin)
	p.StringVar(&f.secret.File, "secret-file", "", "read the cluster's shared secret from `FILE` (environment: PRINTQ_SECRET); see printq secret")

	p.StringVar(&f.HTTP, "http", "", "listen on `ADDR` for HTTP and IPP clients; remote clients must use TLS (default the previous address; on the first start 127.0.0.1:8631, or with --join, port 8631 of the local address that reaches the cluster)")
	p.StringVar(&f.Peer, "peer", "", "listen on `ADDR` for the other members (default the previous address; on the first start, port 8632 of the default client address)")
	p.StringVar(&f.AdvertiseHTTP, "advertise-http", "", "tell clients to connect to `ADDR` instead of --http")
	p.StringVar(&f.AdvertisePeer, "advertise-peer", "", "tell the other members to connect to `ADDR` instead of --peer")
	p.Func("shared-address", "hold `IP`, a free IPv4 address in the members' subnet, while this member is the leader; clients and printers then continue within seconds of a power failure", f.SetSharedAddress)
	p.StringVar(&f.Zone, "zone", "", "failure zone of this member: a `PLACE`, such as a building, whose members can fail together; see printq printer edit --durability")
	p.BoolVar(&f.Insecure, "insecure", false, "for testing only: give everyone full access, even without encryption")
	p.StringSliceVar(&f.Hosts, "host", nil, "accept `NAME` as an additional host name for this member; use NAME:PORT if browsers connect through a proxy on that port; repeatable")
	p.StringSliceVar(&f.Origins, "allow-origin", nil, "let web pages from `URL`, such as https://ward.example, call the API with an access token; repeatable")
	p.StringSliceVar(&f.Proxies, "proxy", nil, "accept the PROXY protocol from load balancers in `NET`, such as 10.0.0.5 or 10.0.0.0/29; repeatable")

	p.StringVar(&f.IPP, "ipp", "", "also serve clients on `ADDR`, like --http; for clients that require the standard IPP port 631")
	p.StringVar(&f.IPPS, "ipps", "", "also serve clients on `ADDR`, like --http; for clients that expect a separate TLS port")
	p.StringVar(&f.CertFile, "tls-cert", "", "PEM `FILE` with the TLS certificate to present to clients (default a certificate from the cluster's authority)")
	p.StringVar(&f.KeyFile, "tls-key", "", "PEM `FILE` with the private key for --tls-cert")
	p.StringVar(&f.LPD, "lpd", "", "listen on `ADDR` for LPD (standard port: 515)")
	p.Var(config.Repeatable(f.addRaw), "raw", "accept raw TCP jobs for a printer, given as `HOST:PORT=PRINTER` (standard port: 9100); repeatable. "+
		"Add ,end=cut or ,end=label to make each receipt or label a separate job")
	p.BoolVar(&f.Advertise, "advertise", false, "announce the printers on the local network (DNS-SD, Bonjour) while this member is the leader")
	p.BoolVar(&f.ClaimMopria, "claim-mopria", false, "tell clients that the printers are Mopria certified, which Windows asks for; printq is not certified")
	p.StringArrayVar(&f.FetchFrom, "fetch-from", nil, "let IPP clients print documents by URL from locations under `URI`, such as http://HOST/FOLDER/; repeatable")

	p.Int64Var(&f.MaxDocument, "max-document", 0, "refuse documents larger than `BYTES` (default 4 GiB - 1)")
	p.Uint64Var(&f.LowDisk, "low-disk", 1<<30, "refuse large documents and floods of jobs when free disk space is below `BYTES`")
	p.Uint64Var(&f.RetainEntries, "log-retain", 0, "keep at most `N` Raft log entries so that members can catch up without a snapshot; by default, as many as fit in 256 MiB")
	p.DurationVar(&f.EraseWithin, "erase-within", time.Hour, "erase an expired document from all files within `TIME`; a member that is offline for a third of this time may need a snapshot")
	p.DurationVar(&f.RequestTimeout, "request-timeout", 30*time.Second, "wait at most `TIME` for a request to be committed")

	p.StringArrayVar(&f.DevicePaths, "device-path", nil, "allow devices to use `PATH` and the files under it; repeatable (default none, but a member on loopback allows tray: devices under its working directory)")
	p.StringArrayVar(&f.DeviceNets, "device-net", nil, "restrict device addresses to `NET`, such as 10.1.0.0/16 or 127.0.0.1:9100; repeatable (default any address except this host's)")
	p.StringVar(&f.DeviceSecrets, "device-secrets", "", "read device passwords from `FILE`, with lines such as ipps://USER@HOST PASSWORD or snmp://HOST COMMUNITY")
	p.DurationVar(&f.Poll, "poll", 2*time.Minute, "poll idle printers for status and supplies every `TIME` while this member is the leader; 0 disables polling")

	p.DurationVar(&f.Sessions.Time, "session-time", access.SessionTime, "expire sessions `TIME` after sign-in")
	p.DurationVar(&f.Sessions.Idle, "session-idle", 0, "expire console sessions after `TIME` of inactivity (default never)")
	p.BoolVar(&f.SessionEndsWithBrowser, "session-ends-with-browser", false, "make browsers discard their session when they close")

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
	if f.secret.Text = getenv(config.SecretEnv); f.secret.Text != "" {
		flags.Lookup("secret-file").Changed = true // the environment wins over the file here, too
	}
	return asUsage(file.Apply(flags))
}

// dryRun makes the checks of a start that open no port and write nothing. It reports whether the member has yet to be set up.
func (f *serveFlags) dryRun() (empty bool, err error) {
	empty, err = f.DryRun()
	if err = cmp.Or(err, f.CheckHosts()); err != nil {
		return false, cli.Usage("%v", err)
	}
	if _, err := f.log.logger(io.Discard); err != nil {
		return false, err
	}
	if _, err := f.findSecret(f.secret.Find); !errors.Is(err, config.ErrNoSecret) {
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
	if err := f.CheckHosts(); err != nil {
		logger.Warn("a host name is invalid, so clients may be refused", "error", err)
	}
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
		return config.NewSecret(), nil // the others know it by its key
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
