package integration

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// TestSiteFromPackage takes the three commands of the manual that connect a shop, and then follows the agent's service through a
// new code, an upgrade and a removal. Only the shop has a route to its printer.
func TestSiteFromPackage(t *testing.T) {
	t.Parallel()
	releaseDir(t)
	ctx := harness.Within(t, 3*time.Minute)
	const printer = "192.168.1.50"
	network := newHosts(t, "10.0.0.1", "10.0.0.17", printer)
	p := emulator.NewIPP(emulator.IPPOptions{PageTime: time.Millisecond})
	t.Cleanup(func() { p.Close() })
	go p.Serve(network.listen(network.byAddr[printer], printer+":631"))
	member, shop := network.boot(ctx, "10.0.0.1", withSystemd), network.boot(ctx, "10.0.0.17", withSystemd)
	deb := packageFormats[0]
	member.run(deb.install + "; printq setup; echo hello >note.txt")
	shop.want("ip addr add 192.168.1.2/24 dev eth0; "+deb.install, "printq site join")

	steps := stepsOf(t, "../docs/operating/sites.md", "## Connect a site\n", 3)
	if len(steps) != 3 {
		t.Fatalf("connecting a site takes these commands: %q", steps)
	}
	codeIn := regexp.MustCompile(`pqsite1\S+`).FindString
	code := codeIn(member.run(steps[0].command))
	shop.want("! setpriv --reuid nobody --regid nogroup --clear-groups printq site join "+code, "run it with sudo")
	shop.want(strings.Replace(steps[1].command, "CODE", code, 1), "It is connected")
	member.run(steps[2].command)
	member.run("printq submit note.txt -p till --wait")
	if got := len(p.Pages()); got != 1 {
		t.Fatalf("%d pages came out, want 1", got)
	}
	shop.want("systemctl is-enabled printq-site; systemctl status printq-site", "connected to 1 of 1 members as site shop-17")
	shop.run(`test -z "$(ss -Hltu)$(find /var/lib/printq-site ! -user printq -o -perm /077)"`)

	// The sandbox lets the agent use a USB printer. This one is /dev/null, with the owners of a real one.
	shop.run("mkdir /dev/usb; mknod -m 660 /dev/usb/lp0 c 1 3; chgrp lp /dev/usb/lp0")
	const printByUSB = "printq submit note.txt -p receipts --wait"
	member.run("printq printer add receipts 'file:/dev/usb/lp0?speaks=escpos' --site shop-17; " + printByUSB)

	// The running agent gets a new code, and a narrower list of addresses.
	shop.run("echo " + codeIn(member.run("printq site renew shop-17")) + " | printq site join - --device-net 192.168.1.51")
	member.run(printByUSB + "; printq submit note.txt -p till")
	member.until("printq printer show till | grep -q -- --device-net")

	const process = "systemctl show printq-site -P MainPID"
	before := shop.run(process)
	shop.run(deb.upgrade)
	if after := shop.run(process); after == before || after == "0" {
		t.Fatalf("the upgrade did not restart the agent: its process was %s, and is %s", before, after)
	}
	member.run(printByUSB)
	shop.run("! journalctl -u printq-site | grep -Ei 'not permitted|permission denied|read-only'")

	// An agent that has lost its data says what to do, and is not restarted.
	shop.run("systemctl stop printq-site; rm -r /var/lib/printq-site; ! systemctl start printq-site")
	shop.want("systemctl is-failed printq-site; systemctl show printq-site -p ExecMainStatus", "=4")
	shop.until("journalctl -u printq-site | grep -q 'printq site join'")
	shop.run("printq site join " + codeIn(member.run("printq site renew shop-17")))
	member.run(printByUSB)

	shop.run(deb.remove + "; ! pgrep -u printq")
	shop.want(deb.purge, "/var/lib/printq-site was kept")
	shop.run("! test -e /etc/printq && ! test -L /etc/systemd/system/multi-user.target.wants/printq-site.service")
}
