package sites

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/connect"
)

// aboutCode ends the help of the commands that print a code.
const aboutCode = `

The join code works only once. Keep it secret. The command writes nothing else to standard output.

The code contains the cluster's addresses. By default these are the members' own addresses, and the
agent updates them as members are added or removed. Use --address if the site reaches the cluster
another way, such as through a public load balancer.`

func newAddCmd(a *cli.App) *cobra.Command {
	var body api.NewSite
	c := &cobra.Command{
		Use: "add NAME", Short: "Add a site, and show the join code for its agent",
		Long: `Add a site, and show the code to pass to printq site join. NAME can contain lowercase letters,
digits, hyphens, underscores and dots. If no agent has joined yet, running the command again
replaces the code.` + aboutCode,
		Example: `  printq site add shop-17
  printq site add shop-18 --address print.example.org:443 --expires 7d`,
		Args: cobra.ExactArgs(1),
		RunE: a.WithName(func(ctx context.Context, cl *client.Client, name string) error {
			body.Name = name
			if err := printCode(ctx, a, cl, sitesPath, &body, &body.SiteCodeRequest); err != nil {
				return err
			}
			explain(a, "Then add its printers here: printq printer add NAME ADDRESS --site %s", name)
			return nil
		}),
	}
	codeFlags(a, c, &body.SiteCodeRequest)
	return c
}

func newRenewCmd(a *cli.App) *cobra.Command {
	var body api.SiteCodeRequest
	c := &cobra.Command{
		Use: "renew NAME", Short: "Create a new join code for a site",
		Long: `Create a new join code for a site whose computer was replaced, wiped or cloned. The site keeps its
printers. The current agent keeps working until the new code is used. To disconnect that agent
immediately, use printq site remove.

Without --address, the new code has the same addresses as the previous code. Pass an empty --address
to return to the members' own addresses.` + aboutCode,
		Example: "  printq site renew shop-17", Args: cobra.ExactArgs(1),
		RunE: a.WithName(func(ctx context.Context, cl *client.Client, name string) error {
			return printCode(ctx, a, cl, sitePath(name)+"/renew", &body, &body)
		}),
	}
	codeFlags(a, c, &body)
	return c
}

func codeFlags(a *cli.App, c *cobra.Command, body *api.SiteCodeRequest) {
	c.Flags().StringSliceVar(&body.Addresses, "address", nil, "have the agent connect to `ADDR`, which is HOST:PORT or a URL; repeatable (a new site's default is the members' addresses)")
	c.Flags().StringVar(&body.ExpiresIn, "expires", "", "expire the join code after `TIME`, at most 90d (default 24h)")
	a.CauseFlags(c, &body.Cause)
}

// printCode asks for a code with a body that contains wish.
func printCode(ctx context.Context, a *cli.App, c *client.Client, path string, body any, wish *api.SiteCodeRequest) error {
	var code api.SiteCode
	// If a response is lost, the second code replaces one that nobody has seen.
	if err := c.Call(ctx, &client.Request{Method: http.MethodPost, Path: path, Repeatable: true}, body, &code); err != nil {
		return err
	}
	if err := cli.PrintOne(a, code, func(w io.Writer) { fmt.Fprintln(w, cli.Printable(code.Code)) }); err != nil {
		return err
	}
	if len(wish.Addresses) == 0 && !slices.ContainsFunc(code.Addresses, mayBePublic) {
		a.Warn("site "+code.Name, []api.Warning{{Message: fmt.Sprintf(
			"the code has only addresses that the internet cannot reach (%s): for a site there, run the command again with --address HOST:PORT",
			strings.Join(code.Addresses, ", "))}})
	}
	explain(a, "The code works once, until %s. On the computer at the site, run: sudo printq site join CODE", localTime(code.Expires))
	if a.Terminal { // scripts may rely on the number of lines
		explain(a, `On Windows, run as an administrator: .\printq.exe site join CODE`)
	}
	return nil
}

// explain tells a person what comes next.
func explain(a *cli.App, format string, args ...any) {
	if a.Flags.Output == "table" {
		fmt.Fprintln(a.Stderr, cli.Printable(fmt.Sprintf(format, args...)))
	}
}

// sharedAddresses are those of carrier-grade NAT (RFC 6598), which VPNs also use.
var sharedAddresses = netip.MustParsePrefix("100.64.0.0/10")

// mayBePublic reports false for a HOST:PORT that certainly has a meaning only on its own network. It asks no name server.
func mayBePublic(address string) bool {
	if strings.Contains(address, "://") { // somebody has chosen it
		return true
	}
	host := strings.ToLower(strings.TrimSuffix(connect.HostOf(address), "."))
	if ip, err := netip.ParseAddr(host); err == nil {
		return ip.IsGlobalUnicast() && !ip.IsPrivate() && !sharedAddresses.Contains(ip.Unmap())
	}
	isBelow := func(domain string) bool { return strings.HasSuffix(host, domain) }
	return strings.Contains(host, ".") && !slices.ContainsFunc([]string{".local", ".internal", ".localhost", ".home.arpa", ".svc"}, isBelow)
}
