package integration

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/printer/render/rendertest"
)

const (
	installPage = "../docs/operating/install.md"
	backupPage  = "../docs/operating/backup.md"
	devicePage  = "../docs/operating/sites.md"
)

// TestInstall follows the manual from the deb to the first label, and on to three members, on fresh servers with systemd.
// The office printer takes only raster images, so the member has to render the PDF inside its sandbox.
func TestInstall(t *testing.T) {
	t.Parallel()
	releaseDir(t)
	ctx := harness.Within(t, 3*time.Minute)
	const printer, labelPrinter = "10.0.0.9", "10.0.0.7"
	addrs := []string{"10.0.0.1", "10.0.0.2", "10.0.0.3"}
	network := newHosts(t, append(addrs, printer, labelPrinter)...)
	p := emulator.NewIPP(emulator.IPPOptions{PageTime: time.Millisecond, Formats: []string{"image/pwg-raster"}})
	t.Cleanup(func() { p.Close() })
	go p.Serve(network.listen(network.byAddr[printer], printer+":631"))
	var servers []*server
	for _, addr := range addrs {
		servers = append(servers, network.boot(ctx, addr, withSystemd))
	}
	servers[0].write("/root/report.pdf", string(rendertest.PDF("20 20 60 60 re f")))

	zebra := network.zebra(labelPrinter)

	if commands := followInstall(t, servers, "## Install on one machine\n"); commands > 4 {
		t.Errorf("the first label takes %d commands", commands)
	}
	first := servers[0]
	first.until("printq job show 1 | grep -q completed")
	testLabels := len(zebra.Pages())
	if testLabels == 0 {
		t.Fatal("no test label came out")
	}
	first.want("printq status", "one member is a valid setup")
	followInstall(t, servers, "## Open the console\n")

	// Labels print while the member restarts, and while two more join.
	const submitLabel = `n=$((n+1)); echo "^XA^FDlabel $n^FS^XZ" >label.zpl; printq submit label.zpl -p labels`
	first.run("n=0; while [ $n -lt 10 ]; do " + submitLabel + "; done; systemctl restart printq")
	followInstall(t, servers, "## Add a shared address\n")
	const holds = "ip -o address | grep -q ' 10.0.0.10/'"
	first.until(holds)
	var said bytes.Buffer
	sender := first.command(ctx, "n=10; until [ -e enough ]; do "+submitLabel+" --wait; done; echo $n >sent")
	sender.Stderr = &said
	if err := sender.Start(); err != nil {
		t.Fatal(err)
	}
	const process = "systemctl show printq -P MainPID"
	before := first.run(process)
	followInstall(t, servers, "## Add two members\n")
	first.until("printq status | grep -q '1 more may fail'")
	first.run("touch enough; test $(" + process + ") = " + before)
	if err := sender.Wait(); err != nil {
		t.Fatalf("a label has failed: %v\n%s", err, &said)
	}
	labels := zebra.Pages()[testLabels:]
	if sent := first.run("cat sent"); sent != fmt.Sprint(len(labels)) {
		t.Errorf("%d labels came out, want %s", len(labels), sent)
	}
	for i, label := range labels {
		if !bytes.Contains(label.Data, fmt.Appendf(nil, "label %d^", i+1)) {
			t.Fatalf("label %d is %q", i+1, label.Data)
		}
	}

	first.run("printq printer add office " + printer + "; printq submit report.pdf -p office --wait")
	if pages := p.Pages(); len(pages) != 1 || !bytes.Contains(pages[0].Data, []byte("PwgRaster")) {
		t.Fatalf("%d pages came out, want one raster image", len(pages))
	}
	// If the sandbox forbade machine code, the renderer would fall back to a much slower interpreter, and cache nothing.
	servers[0].run("find /var/cache/printq -type f -size +1M | grep renderer")
	servers[0].want("grep Seccomp: /proc/$(systemctl show printq -P MainPID)/status", "2") // the kernel applies the filters

	const renderer = "/proc/$(pgrep -n -P $(" + process + "))/status"
	first.want("grep CapPrm: "+renderer, "0000000000000000")

	// The three are one cluster: it prints without its founder.
	for _, s := range servers {
		s.until(`test $(printq member list -o json | grep -c '"voter": true') = 3`)
	}
	servers[0].run("systemctl stop printq")
	servers[0].want("systemctl show printq -p Result", "Result=success")
	servers[2].run("systemctl is-enabled printq; printq submit /usr/share/doc/printq/copyright -p office --wait")
	servers[2].until("bash -c ': </dev/tcp/10.0.0.10/8631'")
	if got := len(p.Pages()); got != 2 {
		t.Errorf("%d pages came out, want 2", got)
	}

	// systemd does not restart a member that the cluster has removed.
	servers[0].run("systemctl start printq")
	servers[1].run("printq member remove 1")
	servers[0].until("systemctl is-failed printq")
	servers[0].want("systemctl show printq -p ExecMainStatus", "=4")
}

// followInstall runs each command of a section on the server that the page names, and returns the number of commands.
func followInstall(t *testing.T, servers []*server, title string) (commands int) {
	t.Helper()
	invitation := ""
	for _, step := range stepsOf(t, installPage, title, 1) {
		commands += len(regexp.MustCompile(`&&|;|\|`).Split(step.command, -1))
		s := servers[slices.IndexFunc(servers, func(s *server) bool { return s.addr == step.on })]
		said := s.run(strings.NewReplacer("INVITATION", invitation, "amd64", runtime.GOARCH).Replace(step.command))
		if strings.Contains(step.command, "member add") {
			found := regexp.MustCompile(`setup --join (\S+)`).FindStringSubmatch(said)
			if found == nil {
				t.Fatal("member add does not print the command that joins")
			}
			invitation = found[1]
		}
	}
	return commands
}

// zebra starts a label printer on a host. It reports its model by SNMP.
func (n *hosts) zebra(addr string) *emulator.JetDirect {
	model := emulator.ZebraZT410
	model.PageTime = 300 * time.Millisecond
	p := emulator.NewJetDirect(model)
	n.t.Cleanup(func() { p.Close() })
	go p.Serve(n.listen(n.byAddr[addr], addr+":9100"))
	if err := n.byAddr[addr].do(func() error { _, err := p.StartSNMP(addr + ":161"); return err }); err != nil {
		n.t.Fatal(err)
	}
	return p
}

// TestUSBPrinter runs the commands that printer add prints for a USB printer. They must allow that printer, and no other.
func TestUSBPrinter(t *testing.T) {
	t.Parallel()
	s := newMember(harness.Within(t, 2*time.Minute), t)
	s.run("mkdir /dev/usb; mknod -m 660 /dev/usb/lp0 c 1 3; chgrp lp /dev/usb/lp0") // it is /dev/null
	const add = "printq printer add till /dev/usb/lp0 --kind receipt"
	for line := range strings.Lines(s.run("! " + add)) {
		if strings.HasPrefix(line, " ") {
			s.run(line)
		}
	}
	s.want(add, "file:/dev/usb/lp0?member=1")
	s.run(`printf '\033@tea\n' >receipt; printq submit receipt -p till --wait`)
	s.want("! printq printer add other /dev/usb/lp1", `device-path = ["/dev/usb/lp0", "/dev/usb/lp1"]`)
}

// newMember returns a server on which the deb is installed, and a cluster of one member runs.
func newMember(ctx context.Context, t *testing.T) *server {
	t.Helper()
	s := newServer(ctx, t, withSystemd)
	s.run("dpkg -i " + released(".deb") + "; printq setup")
	return s
}

// follow runs the commands in a section of a page.
func (s *server) follow(page, title string) {
	s.t.Helper()
	for _, step := range stepsOf(s.t, page, title, 1) {
		s.run(step.command)
	}
}

// settingsIn returns the first settings of a unit in a section of a page.
func settingsIn(t *testing.T, page, title string) string {
	t.Helper()
	text, err := os.ReadFile(page)
	found := regexp.MustCompile("(?s)" + title + ".*?```ini\n(.*?)```").FindSubmatch(text)
	if found == nil {
		t.Fatalf("%s has no settings under %q: %v", page, title, err)
	}
	return string(found[1])
}

func TestBackupService(t *testing.T) {
	t.Parallel()
	s := newMember(harness.Within(t, time.Minute), t)
	s.run("! systemctl start printq-backup")
	s.want("systemctl --failed", "printq-backup.service")
	s.until("journalctl | grep -q 'backup.recipients is missing'")

	const title = "## Back up every night\n"
	s.follow(backupPage, title)
	s.want("systemctl list-timers", "printq-backup.timer")
	s.run("printq backup verify /var/lib/printq-backups/printq-*.backup --identity key.txt")
	s.run("! printq backup verify /var/lib/printq-backups/printq-*.backup")

	// Another folder already has as many backups as it may keep, one that was interrupted, and a file of somebody else.
	s.run("install -d -o printq /mnt/backups/printq; cd /mnt/backups/printq; " +
		"touch notes .printq-20010101T000000Z.backup.1.partial $(seq -f printq-200101%02gT000000Z.backup 30)")
	s.edit("printq-backup.service", settingsIn(t, backupPage, title))
	s.run("mv /etc/printq/backup.recipients .; echo no-key >/etc/printq/backup.recipients; systemctl start printq-backup || touch failed")
	s.run("test -e failed; test -e /mnt/backups/printq/printq-20010101T000000Z.backup")
	s.run("mv backup.recipients /etc/printq; systemctl reset-failed; systemctl start printq-backup")
	left := strings.Fields(s.run("ls -A /mnt/backups/printq"))
	if len(left) != 31 || left[0] != "notes" || left[1] != "printq-20010102T000000Z.backup" {
		t.Errorf("want the notes and the newest 30 backups, got %q", left)
	}

	// The service runs what was restored.
	s.run(`systemctl stop printq; rm -r /var/lib/printq /etc/printq/printq.toml; dpkg -i printq_*_` + runtime.GOARCH + `.deb
		cp /var/lib/printq-backups/*.backup /tmp/printq.backup; cp key.txt /tmp; cd /tmp; chown printq printq.backup key.txt
		setpriv --reuid printq --regid printq --clear-groups printq restore printq.backup --identity key.txt --data /var/lib/printq
		printq setup; printq printers`)
}

// TestSandbox checks that the services can do what the manual says, and that systemd revives a member.
func TestSandbox(t *testing.T) {
	t.Parallel()
	s := newMember(harness.Within(t, time.Minute), t)
	// Both printers are /dev/null, with the owners of real ones.
	s.run("mkdir /dev/usb; mknod -m 660 /dev/usb/lp0 c 1 3; mknod -m 660 /dev/usb/lp1 c 1 3; chgrp lp /dev/usb/lp?; " +
		"mkdir /dev/usb/by-id; ln -s ../lp0 /dev/usb/by-id/MAKER_MODEL_SERIAL; " +
		"install -d -o printq /srv/trays; echo hello >note.txt")
	s.follow(devicePage, "## Run a print agent\n")
	s.run(`echo "head://127.0.0.1:8634 $(cat /var/lib/printq-head/secret)" >/etc/printq/device-secrets
		cat >>/etc/printq/printq.toml <<-END
		advertise = true
		lpd = ":515"
		ipp = ":631"
		device-net = ["127.0.0.1:8634"]
		device-secrets = "/etc/printq/device-secrets"
		device-path = ["/dev/usb/lp1", "/srv/trays"]
		END
		printq config check; systemctl restart printq`)
	s.until("ss -Hltn | grep -q ':515 ' && ss -Hltn | grep -q ':631 '") // they open once the member can commit
	const asMember = "nsenter -m -t $(systemctl show printq -P MainPID) "
	s.run("! " + asMember + "test -e /dev/usb/lp1 && ! " + asMember + "touch /srv/trays/file")

	s.edit("printq.service", settingsIn(t, devicePage, "## Use a local printer or folder\n"))
	s.run("systemctl restart printq")
	for name, device := range map[string]string{"head": "head://127.0.0.1:8634", "usb": "file:/dev/usb/lp1", "tray": "tray:/srv/trays/one"} {
		s.run("printq printer set " + name + " --device " + device + "; printq submit note.txt --wait -p " + name)
	}
	s.run("! journalctl | grep -Ei 'not permitted|permission denied|not supported|read-only'")

	s.edit("printq.service", "[Service]\nWatchdogSec=4s\n")
	s.edit("printq-head.service", "[Service]\nWatchdogSec=4s\n")
	s.run("systemctl restart printq printq-head")
	for _, unit := range []string{"printq", "printq-head"} {
		show := "$(systemctl show " + unit + " -P "
		s.until("test " + show + "WatchdogTimestampMonotonic) -gt $((" + show + "ActiveEnterTimestampMonotonic) + 500000))")
	}
	s.run("systemctl kill --kill-who=main -s STOP printq printq-head")
	for _, unit := range []string{"printq", "printq-head"} {
		s.until("journalctl -u " + unit + " | grep -q 'Watchdog timeout' && test $(systemctl show " + unit + " -P NRestarts) -gt 0 && systemctl is-active " + unit)
	}
}
