package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"printq/cmd/printq/internal/login"
	printqhttp "printq/http"
	"printq/http/access"
	"printq/http/api"
	"printq/http/client"
	"printq/internal/connect"
	"printq/internal/typed"
)

func (a *app) newLoginCmd() *cobra.Command {
	return &cobra.Command{
		Use: "login SERVER", Short: "Sign in to a cluster with an access token",
		Long: `Sign in with an access token from standard input. From then on, commands send it to this server and the other members of
its cluster, which you name with --server or PRINTQ_SERVER. It is stored in your configuration folder, where only you can read it.

A member gets the token only if it has a certificate from the cluster's authority, or one that your system trusts for the
address that printq member list showed when you signed in. If your roles do not allow that list and the members have their own
certificates, name all of them: printq login print-1,print-2,print-3.

On a member's own machine this is not needed: whoever can read the cluster's secret administers it. So does whoever can open
the data directory: sudo printq with the package, and printq --server DIR without.`,
		Example: `  printq login print-1
  printq login 10.0.0.1:8631 < token`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			cl, err := client.New(args[0], a.flags.timeout)
			if err != nil {
				return usage("%v", err)
			}
			for _, server := range cl.Servers() {
				if err := login.CheckServer(server); err != nil {
					return err
				}
			}
			text, err := a.readToken()
			if err != nil {
				return err
			}
			if _, err := access.ParseToken(text); err != nil {
				return usage("%v", err)
			}
			if cl, err = client.New(args[0], a.flags.timeout, connect.As(login.Sources{Token: text}.Identity)); err != nil {
				return err
			}
			for _, server := range cl.Servers() {
				if err := a.login(c.Context(), cl.Only(server), server, text); err != nil {
					return err
				}
			}
			return nil
		},
	}
}

// login keeps a token for a server if the server accepts it.
func (a *app) login(ctx context.Context, c *client.Client, server, token string) error {
	who := new(api.Caller)
	err := c.Get(ctx, "/v1/whoami", nil, who)
	if stranger, ok := errors.AsType[*connect.StrangerError](err); ok {
		return fmt.Errorf("%s was not sent the token: it belongs to another cluster, or its administrator has given it a certificate "+
			"that this computer does not trust (%w)", stranger.Server, stranger.Err)
	}
	if err != nil {
		return err
	}
	if err := login.Keep(server, token, memberURLs(ctx, c)...); err != nil {
		return err
	}
	_, err = fmt.Fprintf(a.stdout, "you are %s at %s\n", who.Name, server)
	return err
}

// memberURLs returns where the members on other machines say that they are. Those with certificates from the cluster's
// authority are recognized without this list, so it is left empty if the token may not read it.
func memberURLs(ctx context.Context, c *client.Client) (urls []string) {
	v, err := c.Within(5 * time.Second).Cluster(ctx)
	if err != nil {
		return nil
	}
	for _, m := range v.Members {
		host, port, err := net.SplitHostPort(m.HTTP)
		if host == "" || net.ParseIP(host).IsUnspecified() {
			host, _, _ = net.SplitHostPort(m.Peer)
		}
		if addr := net.JoinHostPort(host, port); err == nil && !printqhttp.IsLoopback(addr) {
			urls = append(urls, "https://"+addr)
		}
	}
	return urls
}

// readToken reads a line from standard input. A terminal does not show it.
func (a *app) readToken() (string, error) {
	if f, ok := a.stdin.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		fmt.Fprint(a.stderr, "access token: ")
		raw, err := term.ReadPassword(int(f.Fd()))
		fmt.Fprintln(a.stderr)
		return strings.TrimSpace(string(raw)), err
	}
	line, err := bufio.NewReader(io.LimitReader(a.stdin, 4096)).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return "", err
	}
	return typed.Word([]byte(line)), nil
}

func (a *app) newWhoAmICmd() *cobra.Command {
	return &cobra.Command{
		Use: "whoami", Short: "Show who the server takes you for, and what you may do", Example: "  printq whoami", Args: cobra.NoArgs,
		RunE: a.withClient(func(ctx context.Context, c *client.Client) error {
			who := new(api.Caller)
			if err := c.Get(ctx, "/v1/whoami", nil, who); err != nil {
				return err
			}
			return printOne(a, who, func(w io.Writer) {
				fact(w, "name", cmp.Or(who.Name, "nobody: you have not said who you are"))
				fact(w, "roles", orDash(strings.Join(who.Roles, " ")))
				fact(w, "from", who.From)
				if who.Insecure {
					fact(w, "note", "the server runs with --insecure: anybody may do anything")
				}
			})
		}),
	}
}
