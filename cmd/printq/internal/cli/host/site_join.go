package host

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/config"
	"printq/internal/texts"
	"printq/internal/wait"
	"printq/printer/site"
	"printq/printer/site/tunnel"
)

// A siteJoin makes this host the agent of a site. A code works once, so it makes every check that it can before it uses the code.
type siteJoin struct {
	*cli.App
	flags   siteFlags
	noStart bool
	replace bool
	code    tunnel.Code
}

func SiteJoinCmd(a *cli.App) *cobra.Command {
	j := &siteJoin{App: a}
	c := &cobra.Command{
		Use: "join CODE", Short: "Set up this computer as a site's agent",
		Long: `Set up this computer as a site's agent. CODE is the join code from printq site add or printq site
renew. Use - to read the code from standard input, which keeps it out of your shell history.

The command enrolls the computer, enables and starts the service printq-site, and waits for the
agent to connect. It uses the settings in site.toml, and saves --proxy, --address, --device-net and
--device-path there. If the command fails, run it again with the same code.

On Linux, install the deb or rpm package first. The settings are in /etc/printq.

On Windows, run the command as an administrator. It installs this program and the service. The
settings are in C:\ProgramData\printq. To upgrade the agent, run a newer program without CODE.

To join without the package or without root, use --data. The command then only enrolls the computer,
and you start the agent with printq site run.`,
		Example: "  sudo printq site join pqsite1_...\n  sudo printq site join - --proxy http://proxy:3128 < code.txt\n  .\\printq.exe site join pqsite1_...",
		Args: func(c *cobra.Command, args []string) error {
			if joinUpgrades && !c.Flags().Changed("data") {
				return nil
			}
			return cobra.MinimumNArgs(1)(c, args) // mail programs put spaces into long words
		},
		RunE: func(c *cobra.Command, args []string) error {
			if err := j.flags.checkNetwork(); err != nil {
				return err
			}
			if len(args) == 0 {
				return j.joinAsService(c.Context())
			}
			if err := j.readCode(c.Context(), strings.Join(args, "")); err != nil {
				return err
			}
			if c.Flags().Changed("data") {
				return j.joinInDir(c.Context())
			}
			return j.joinAsService(c.Context())
		},
	}
	p := c.Flags()
	p.StringVar(&j.flags.Dir, "data", "", "enroll without setting up the service, and store the site's key in `DIR`, which is created if needed")
	p.BoolVar(&j.noStart, "no-start", false, "configure the service, but do not enable or start it")
	p.BoolVar(&j.replace, "replace", false, "join even if this computer is another site's agent; that site is left without an agent")
	j.flags.registerNetwork(p)
	return c
}

// maxCodeInput is more than the longest code, even in UTF-16.
const maxCodeInput = 32 << 10

func (j *siteJoin) readCode(ctx context.Context, text string) (err error) {
	switch {
	case text != "-":
	case j.Keyboard() != nil:
		text, err = j.ReadSecret(ctx, "Code: ")
	default:
		text, err = cli.Await(ctx, func() (string, error) {
			saved, err := io.ReadAll(io.LimitReader(j.Stdin, maxCodeInput))
			return string(texts.Saved(saved)), err
		})
	}
	if err != nil {
		return fmt.Errorf("read the code: %w", err)
	}
	if j.code, err = tunnel.ParseCode(text); err != nil {
		return cli.Usage("%v", err)
	}
	return nil
}

// hasCode is false for an upgrade.
func (j *siteJoin) hasCode() bool { return j.code.Site != "" }

func (j *siteJoin) enroll(ctx context.Context, o site.Options) error {
	switch name := site.NameIn(o.Dir); {
	case !j.hasCode() && name == "":
		return cli.Usage("this computer has not joined a site, so it needs a code: run %s site join CODE", programName)
	case !j.hasCode():
		return nil
	case name != "" && name != j.code.Site && !j.replace:
		return cli.Usage("this computer is the agent of site %s, and the code is for %s: check the code, or add --replace, after which nothing prints at %[1]s", name, j.code.Site)
	}
	o.Version = j.Version
	return site.Join(ctx, o, j.code)
}

// joinInDir enrolls for an agent that the user will run.
func (j *siteJoin) joinInDir(ctx context.Context) error {
	f := &j.flags
	f.log = loggingFlags{level: "info", format: "text"}
	if err := f.dryRun(); err != nil {
		return err
	}
	if err := protectData(f.Dir); err != nil {
		return err
	}
	err := j.WriteData(f.Dir, false, func(dir string) error {
		o := f.Options
		o.Dir = dir
		return j.enroll(ctx, o)
	})
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(j.Stdout, "This computer has joined as site %s. Start its agent, or restart it if it is running:\n\n  %s\n", j.code.Site, cli.Printable(f.runCommand()))
	return err
}

// runCommand returns the command that runs an agent with these flags, but for the password of a proxy.
func (f *siteFlags) runCommand() string {
	command := programName + " site run --data " + cli.ShellWord(f.Dir)
	add := func(flag string, values ...string) {
		for _, value := range values {
			command += " --" + flag + " " + cli.ShellWord(value)
		}
	}
	if at := strings.LastIndex(f.Proxy, "@"); at >= 0 {
		scheme := f.Proxy[:strings.LastIndex(f.Proxy[:at], "/")+1]
		add("proxy", scheme+"USER:PASSWORD"+f.Proxy[at:])
	} else if f.Proxy != "" {
		add("proxy", f.Proxy)
	}
	add("address", f.Addresses...)
	add("device-net", f.Reach.Nets...)
	add("device-path", f.Reach.Paths...)
	return command
}

// networkSettings returns the flags of registerNetwork that have a value, as keys of a configuration file.
func (f *siteFlags) networkSettings() map[string]any {
	values := map[string]any{}
	if f.Proxy != "" {
		values["proxy"] = f.Proxy
	}
	for key, list := range map[string][]string{"address": f.Addresses, "device-net": f.Reach.Nets, "device-path": f.Reach.Paths} {
		if len(list) > 0 {
			values[key] = list
		}
	}
	return values
}

// joinAsService enrolls for the system's service, and starts it.
func (j *siteJoin) joinAsService(ctx context.Context) error {
	service, err := j.service(ctx)
	if err != nil {
		return err
	}
	text, o, err := j.plan(service.files)
	if err != nil {
		return err
	}
	// The settings change only if the computer has joined, so that a mistyped flag does not stay.
	if err := service.save(ctx, text, o, func() error { return j.enroll(ctx, o) }); err != nil {
		return err
	}
	if j.hasCode() {
		fmt.Fprintf(j.Stdout, "This computer has joined as site %s.\n", j.code.Site)
	}
	if j.noStart {
		_, err := fmt.Fprintln(j.Stdout, service.howToStart())
		return err
	}
	if err := j.start(ctx, service); err != nil {
		return err
	}
	if !j.hasCode() {
		_, err := fmt.Fprintf(j.Stdout, "The agent of site %s now runs printq %s, and is connected.\n", cli.Printable(site.NameIn(o.Dir)), j.Version)
		return err
	}
	_, err = fmt.Fprintf(j.Stdout, "It is connected, and connects again whenever it starts. Leave it switched on.\n\n"+
		"Nothing more is to be done here. An administrator of the cluster adds each printer by its address at this site:\n\n"+
		"  printq printer add NAME ADDRESS --site %s\n%s", j.code.Site, addCommands(linuxPorts("/"), j.code.Site))
	return err
}

// plan returns the new text of the service's configuration file, and the options that the service will take from it.
func (j *siteJoin) plan(at *cli.Installation) (text []byte, o site.Options, err error) {
	file, err := serviceConfig(at)
	if err != nil {
		return nil, o, err
	}
	values := j.flags.networkSettings()
	if file.Value("data") == nil {
		values["data"] = at.Data
	}
	if j.hasCode() && j.flags.Proxy == "" && file.Value("proxy") == nil {
		if proxy := environmentProxy(j.code.Addresses[0]); proxy != nil {
			values["proxy"] = proxy.String() // the service has another environment
		}
	}
	if text, err = file.With("Added by printq site join.", values); err != nil {
		return nil, o, err
	}
	if file, err = config.Parse(file.Path, text); err != nil {
		return nil, o, asUsage(err)
	}
	f := new(siteFlags)
	if err := checkAgentConfig(f, file, cli.NoEnvironment); err != nil {
		return nil, o, err
	}
	if !filepath.IsAbs(f.Dir) {
		return nil, o, cli.Usage("%s: data must be an absolute path, got %q", file.Path, f.Dir)
	}
	return text, f.Options, nil
}

// environmentProxy returns the proxy that the environment names for an address of the cluster, or nil.
func environmentProxy(address string) *url.URL {
	if !strings.Contains(address, "://") {
		address = "https://" + address
	}
	u, err := url.Parse(address)
	if err != nil {
		return nil
	}
	proxy, _ := http.ProxyFromEnvironment(&http.Request{URL: u})
	return proxy
}

// await waits until the service reports that it is connected.
func (j *siteJoin) await(ctx context.Context, readStatus func(context.Context) string) error {
	for deadline := time.Now().Add(j.Flags.Timeout); ; {
		status := readStatus(ctx)
		if strings.HasPrefix(status, connected) {
			return nil
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("after %v it is %s", j.Flags.Timeout, cmp.Or(status, "not connected"))
		}
		if wait.Sleep(ctx, 200*time.Millisecond) != nil {
			return context.Cause(ctx)
		}
	}
}
