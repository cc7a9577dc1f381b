package interop

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"printq/integration/internal/harness"
)

// privateSamba keeps smbd on loopback and in the host's own /run.
const privateSamba = `[global]
interfaces = 127.0.0.1
bind interfaces only = yes
smb ports = 445
disable netbios = yes
multicast dns register = no
lpq cache time = 0
log file = /run/samba/log
private dir = /run/samba/private
lock directory = /run/samba
state directory = /run/samba
cache directory = /run/samba
`

// sambaUser is in the private smbd's own list of users. As root it may see a share's queue.
const sambaUser = "--user=root%print"

// A samba is an smbd that shares a site's printers, and smbclient.
type samba struct{ config string }

// newSamba starts smbd with the manual's lines. SMB has no job options, so each order gets a share.
func newSamba(ctx context.Context, d desk) client {
	config := privateSamba + strings.ReplaceAll(d.manual("clients.md", "ini", "samba"), "/var/tmp", "/run/samba/spool")
	for _, p := range d.printers {
		for _, o := range p.orders() {
			config += fmt.Sprintf("[%s]\nprintable = yes\npath = /run/samba/spool\nprinter name = %s\ncups options = %s\n",
				shareFor(p.name, o), p.name, strings.Join(o.options(), " "))
		}
	}
	s := samba{d.write("smb.conf", config)}
	smbd := d.find("smbd")
	// Samba's helpers log to /var/log/samba, whatever the configuration says.
	d.run(ctx, "sh", "-ec", `mkdir -p /run/samba/private /run/samba/spool
		mount --bind /run/samba /var/log/samba
		printf 'print\nprint\n' | smbpasswd -c "$0" -s -a root`, s.config)
	d.t.Cleanup(func() {
		if d.t.Failed() {
			d.t.Log(d.run(context.Background(), "sh", "-c", "tail /run/samba/log.samba-bgqd || true"))
		}
	})
	// smbd starts daemons that would outlive it. They end with its PID namespace.
	d.serve(ctx, "tcp", "127.0.0.1:445", "unshare", "--pid", "--fork", "--kill-child",
		smbd, "--foreground", "--no-process-group", "--debug-stdout", "--configfile", s.config)
	// Samba asks for the printers in the background, once a client has used its spooler service.
	harness.Until(ctx, d.t, "Samba has found the printers", func() bool {
		s.spooler(ctx, d, "getprinter office-duplex 2")
		list := s.list(ctx, d)
		return !slices.ContainsFunc(d.printers, func(p *sitePrinter) bool { return !strings.Contains(list, p.name+" ") })
	})
	return s
}

// shareFor returns the name of the share that prints with an order's options.
func shareFor(printer string, o order) string {
	if o == (order{}) {
		return printer
	}
	return fmt.Sprintf("%s-%s%s%d", printer, o.size.ppd, o.tray, o.copies)
}

func (s samba) call(ctx context.Context, d desk, args ...string) string {
	d.t.Helper()
	return d.run(ctx, "smbclient", append([]string{"--configfile", s.config, sambaUser}, args...)...)
}

func (s samba) list(ctx context.Context, d desk) string { return s.call(ctx, d, "--list", "127.0.0.1") }

func (samba) entry(p *sitePrinter) string { return p.name + " Printer" }

func (s samba) print(ctx context.Context, d desk, p *sitePrinter, o order) {
	s.call(ctx, d, "//127.0.0.1/"+shareFor(p.name, o), "--command", "print "+documentFile)
}

func (s samba) example(ctx context.Context, d desk) {
	s.call(ctx, d, "//127.0.0.1/office-duplex", "--command", "print "+documentFile)
}

// spooler sends a command of rpcclient to Samba's spooler service. Samba starts that service on demand, which can take longer than
// the ten seconds that rpcclient waits.
func (s samba) spooler(ctx context.Context, d desk, command string) (output string) {
	d.t.Helper()
	var err error
	harness.Until(ctx, d.t, "Samba's spooler service answers", func() bool {
		output, err = d.output(ctx, "rpcclient", "--configfile", s.config, sambaUser, "127.0.0.1", "--command", command)
		return err == nil || !strings.Contains(output, "NT_STATUS_IO_TIMEOUT")
	})
	if err != nil {
		d.t.Fatalf("rpcclient %q: %v\n%s", command, err, output)
	}
	return output
}

// paused looks for PRINTER_STATUS_PAUSED, which Windows would show.
func (s samba) paused(ctx context.Context, d desk, printer string) bool {
	return strings.Contains(s.spooler(ctx, d, "getprinter "+printer+" 2"), "status:[0x1]")
}

// sambaJob matches the number of a job in a share's queue.
var sambaJob = regexp.MustCompile(`jobid\[(\d+)\].*` + documentFile)

// cancel uses the spooler service, as Windows does. smbclient's own commands for queues need SMB 1.
func (s samba) cancel(ctx context.Context, d desk, printer string) {
	var job []string
	harness.Until(ctx, d.t, "Samba lists the job", func() bool { // it updates its queues in the background
		job = sambaJob.FindStringSubmatch(s.spooler(ctx, d, "enumjobs "+printer))
		return job != nil
	})
	s.spooler(ctx, d, "setjob "+printer+" "+job[1]+" DELETE")
}
