package host

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/config"
	"printq/cmd/printq/internal/member"
	"printq/cmd/printq/internal/system"
	"printq/http/access"
	"printq/http/api"
	"printq/http/client"
	"printq/node"
)

// A setup makes this host a member.
//
// It writes the member's first state itself, and leaves only addresses in the configuration file. So neither an invitation
// nor a secret is stored, and a member that has lost its disk does not found a second cluster at its next start.
type setup struct {
	*cli.App
	invitation, address string
	spare               bool
	shared              *string // the value of --shared-address, if it is given

	owner    system.Account
	file     *config.File
	member   member.Config
	existing uint64 // the member that only gets another shared address, or 0
}

func SetupCmd(a *cli.App) *cobra.Command {
	s := &setup{App: a}
	c := &cobra.Command{
		Use: "setup [--join INVITATION] [--address HOST] [--shared-address IP]", Short: "Set up this machine as a member of a new or existing cluster",
		Long: `Set up this machine as a member, after you install the deb or rpm package.

On the first machine, run the command without --join to create a cluster with one member. High
availability needs three members. For each additional machine, printq member add shows the command
to run there.

The command adds the member's addresses to ` + cli.PackagedConfig + `, and keeps existing settings.
It then enables and starts printq.service, and waits for the member to respond. Clients connect to
port 8631 on any of the machine's addresses, and other members connect to port 8632. The command
never overwrites an existing member.

On an existing member, --shared-address alone changes that setting and restarts the member.`,
		Example: "  sudo printq setup\n  sudo printq setup --join pqjoin1... --address 10.0.0.2",
		Args:    cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			if err := s.checkFlags(c.Flags().Changed("join")); err != nil {
				return err
			}
			return s.run(c.Context())
		},
	}
	p := c.Flags()
	p.StringVar(&s.invitation, "join", "", "join a running cluster with the `INVITATION` from printq member add")
	p.StringVar(&s.address, "address", "", "`HOST` name or IP address that others use to reach this machine (default its only address; with --join, the local address that reaches the cluster)")
	p.Func(sharedAddressKey, "let the leader hold `IP`, a free IPv4 address in the members' subnet, and give the service the capabilities for that; an empty value removes both", func(text string) error {
		s.shared = &text
		return s.member.SetSharedAddress(text)
	})
	p.BoolVar(&s.spare, "spare", false, "with --join: join as a spare, which votes only in place of a member that has been unreachable for ten minutes")
	return c
}

var hostName = regexp.MustCompile(`^([\w-]+\.)*[\w-]*[A-Za-z][\w-]*$`)

func (s *setup) checkFlags(joins bool) error {
	s.address = strings.Trim(s.address, "[] ")
	ip, err := netip.ParseAddr(s.address)
	switch {
	case s.address != "" && (err != nil && !hostName.MatchString(s.address) || ip.IsUnspecified()):
		return cli.Usage("--address must be a host name or an IP address without a port, got %q", s.address)
	case s.spare && !joins:
		return cli.Usage("--spare needs --join")
	case joins: // also with an empty value, which must not found a cluster
		i, err := access.ParseInvitation(s.invitation)
		if err != nil {
			return cli.Usage("--join: %v", err)
		}
		s.member.Join = &i
	}
	return nil
}

func (s *setup) run(ctx context.Context) (err error) {
	if s.owner, err = serviceUser(ctx, s.Installed, "printq setup", "use printq serve"); err != nil {
		return err
	}
	text, err := s.plan()
	if err != nil {
		return err
	}
	// The file changes only if the member was made, so that a second try may choose other addresses.
	if err := s.owner.ShareFile(s.Installed.Config, text, func() error { return s.enroll(ctx) }); err != nil {
		return err
	}
	if err := s.writeDropIn(); err != nil {
		return fmt.Errorf("the member is set up, but its service is not: %w", err)
	}
	fmt.Fprintf(s.Stdout, "This host is member %d. Its configuration is in %s, and its data in %s.\n", s.member.ID, s.Installed.Config, s.member.Dir)
	if !s.Installed.Service.Managed() {
		_, err := fmt.Fprintf(s.Stdout, "It is not running: this host has no systemd. Let your service manager run it, or run:\n\n"+
			"  runuser -u %s -- printq serve --config %s\n", s.Installed.User, s.Installed.Config)
		return err
	}
	return s.start(ctx)
}

// plan completes the member's settings, and returns the new text of the configuration file.
func (s *setup) plan() ([]byte, error) {
	if err := s.readSettings(); err != nil {
		return nil, err
	}
	m := &s.member
	if err := checkSubnet(m.SharedAddress); err != nil {
		return nil, err
	}
	added := map[string]any{}
	if s.shared != nil {
		added[sharedAddressKey] = *s.shared
	}
	if s.existing != 0 {
		trial := *m
		if _, err := trial.DryRun(); err != nil {
			return nil, cli.Usage("%s: %v", s.file.Path, err)
		}
		m.ID = s.existing
		return s.file.With("Added by printq setup.", added)
	}
	if err := s.checkVacant(); err != nil {
		return nil, err
	}
	if err := m.Publish(s.address); err != nil {
		return nil, cli.Usage("%v", err)
	}
	trial := *m
	if _, err := trial.DryRun(); err != nil {
		return nil, cli.Usage("%s: %v", s.file.Path, err)
	}
	for key, value := range map[string]string{
		"data": m.Dir, "http": m.HTTP, "peer": m.Peer, "advertise-http": m.AdvertiseHTTP, "advertise-peer": m.AdvertisePeer,
	} {
		switch written := s.file.Value(key); {
		case value == "":
		case written == nil:
			added[key] = value
		case written == "":
			return nil, cli.Usage("%s: %s is empty: give it a value, or delete the line", s.file.Path, key)
		}
	}
	return s.file.With("Added by printq setup.", added)
}

// readSettings reads what the administrator has written. The environment does not count: the service has another one.
func (s *setup) readSettings() (err error) {
	if s.file, err = serviceConfig(s.Installed); err != nil {
		return err
	}
	f, err := serveSettings(s.file, cli.NoEnvironment)
	if err != nil {
		return err
	}
	f.Dir = cmp.Or(f.Dir, s.Installed.Data)
	s.existing = s.memberToChange(f.Dir)
	describesMember := f.ID != 0 || f.BootstrapID != 0 || len(f.Members) > 0 || f.Join != nil
	if describesMember && s.existing == 0 {
		return cli.Usage("%s has id, cluster or join: delete these keys, or start the member that they describe with systemctl enable --now printq", s.file.Path)
	}
	f.Join = cmp.Or(s.member.Join, f.Join)
	f.Spare = f.Spare || s.spare
	if s.shared != nil {
		f.SharedAddress = s.member.SharedAddress
	}
	if !filepath.IsAbs(f.Dir) {
		return cli.Usage("%s: data must be an absolute path, got %q", s.file.Path, f.Dir)
	}
	s.member = f.Config
	_, err = f.log.logger(s.Stderr)
	return err
}

// memberToChange returns the member in dir if the command line has only --shared-address. It returns 0 if there is no
// member, or a restored one that still needs its addresses.
func (s *setup) memberToChange(dir string) uint64 {
	if s.shared == nil || s.member.Join != nil || s.address != "" {
		return 0
	}
	known, _ := node.Identify(dir) // checkVacant reports the error
	if last, _ := node.Remembered(dir); known.Restored && last.Peer == "" {
		return 0
	}
	return known.Member
}

// checkVacant refuses a data directory that has a member, unless that was restored and has never been given addresses.
func (s *setup) checkVacant() error {
	dir := s.member.Dir
	known, err := node.Identify(dir)
	if err != nil || known.Member == 0 {
		return err
	}
	if last, err := node.Remembered(dir); err == nil && last.Peer == "" && known.Restored && s.member.Join == nil {
		s.member.ID = known.Member
		return nil
	}
	return fmt.Errorf("%w: this host is member %d already, and systemctl enable --now printq starts it. To give up that member and "+
		"its jobs, run systemctl stop printq, move %s away, and run this command again", node.ErrNotEmpty, known.Member, dir)
}

func (s *setup) enroll(ctx context.Context) (err error) {
	if s.member.ID != 0 { // restored or existing
		return nil
	}
	if err := s.owner.MakeDir(s.member.Dir); err != nil {
		return err
	}
	s.member.ID, err = member.Enroll(ctx, s.member, s.owner.Do)
	if err != nil {
		return fmt.Errorf("%w (the flags of printq serve are keys in %s)", err, s.file.Path)
	}
	return nil
}

// start starts the service, and says what to do next.
func (s *setup) start(ctx context.Context) error {
	began := time.Now()
	err := s.Installed.Service.Start(ctx)
	var v *api.Cluster
	if err == nil {
		v, err = s.await(ctx)
	}
	if err != nil {
		showJournal(s.Stderr, s.Installed.Service.Journal(ctx, began))
		return fmt.Errorf("the member is set up, but does not work: %w. See journalctl -u printq, remove the cause, and run systemctl restart printq", err)
	}
	if s.existing != 0 {
		_, err = fmt.Fprintln(s.Stdout, "It has restarted. Give all members the same shared address, one at a time, and then check sudo printq status.")
		return err
	}
	_, err = fmt.Fprintf(s.Stdout, "It is running, and clients reach it at https://%s/.\n\n%s\n", cmp.Or(s.member.AdvertiseHTTP, s.member.HTTP), nextStep(v))
	return err
}

// await waits until the member knows a leader.
func (s *setup) await(ctx context.Context) (*api.Cluster, error) {
	cl, err := client.New(s.member.Dir, s.Flags.Timeout)
	if err != nil {
		return nil, err
	}
	defer cl.CloseIdle()
	for deadline := time.Now().Add(s.Flags.Timeout); ; time.Sleep(100 * time.Millisecond) {
		v, err := cl.Cluster(ctx)
		if err != nil || v.Leader != 0 {
			return v, err
		}
		if time.Now().After(deadline) {
			return nil, fmt.Errorf("it has found no leader within %v: the members must reach each other at their peer ports", s.Flags.Timeout)
		}
	}
}

func nextStep(v *api.Cluster) string {
	if len(v.Members) == 1 {
		return "It is ready to print. To add a printer:\n\n  sudo printq printer add NAME ADDRESS\n\n" +
			"This is 1 of the 3 members that failover needs. You can add the others at any time, with sudo printq member add."
	}
	if len(v.Members) < 3 {
		return fmt.Sprintf("The cluster has %d of the 3 members that it needs to survive a failure. To add a host, run this here:\n\n"+
			"  sudo printq member add", len(v.Members))
	}
	return "It now gets a copy of everything. To see the cluster, and to add a printer:\n\n" +
		"  sudo printq status\n  sudo printq printer add office ADDRESS"
}
