package integration

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// oldServer is the address of the CUPS server that printq replaces.
const oldServer = "10.0.0.20"

// A move is a company with three printers and several desktops, which replaces its CUPS server with printq.
type move struct {
	*rack
	labels, till, office *movePrinter
	senders              []*sender
	browsed              *harness.Process
	server               string // the address at which the desktops print
}

// TestMoveFromCUPS prints a day's work through a CUPS server, and replaces that server with three members behind HAProxy as the
// manual says. The same work must then give the same paper. Finally, members crash while the desktops print.
func TestMoveFromCUPS(t *testing.T) {
	testsize.NeedFull(t, "it prints through CUPS and through three members")
	t.Parallel()
	m := newMove(t)
	began := time.Now()

	cupsd := m.startOldServer()
	m.setUpDesktops()
	want := m.printDay()
	t.Logf("CUPS has printed the day's work after %v", harness.Since(began))

	m.await(oldServer, "grep -q 'Printer office' /etc/cups/printers.conf")
	cupsd.Kill()
	m.importPrinters()
	m.moveDesktops()
	t.Logf("the desktops have moved after %v", harness.Since(began))

	m.comparePaper(m.printDay(), want)
	m.checkQuiet()
	t.Logf("printq has printed the day's work after %v", harness.Since(began))

	m.printThroughCrashes()
}

// newMove makes the hosts, turns the printers on, and starts a cluster without printers.
func newMove(t *testing.T) *move {
	for _, program := range []string{"cupsd", "cups-browsed", "dbus-daemon", "haproxy", "socat", "rlpr", "gs", "nft", "ss", "curl"} {
		if _, ok := harness.LookPath(program); !ok {
			harness.Missing(t, "PRINTQ_NETWORK", program+" is not installed")
		}
	}
	hosts := newHosts(t, memberAddr(0), memberAddr(1), memberAddr(2), oneAddress, oldServer, labelsAddr, tillAddr, officeAddr,
		queuesDesktop, browsedDesktop, lpDesktop, pycupsDesktop, rlprDesktop, lpdDesktop, streamDesktop)
	w := &walk{ctx: harness.Within(t, 90*time.Second), t: t, hosts: hosts, exports: map[*host]string{}}
	m := &move{rack: &rack{walk: w, dir: t.TempDir(), flags: "--host " + oneAddress + " --proxy " + oneAddress}, server: oldServer}
	if !m.works(m.byAddr[pycupsDesktop], debianPython+" -c 'import cups'") {
		harness.Missing(t, "PRINTQ_NETWORK", "python3-cups is not installed")
	}
	m.switchOnPrinters()
	m.senders = m.newSenders()
	for i := range m.members {
		m.start(i)
	}
	return m
}

// await waits until a command succeeds on the host with that address.
func (m *move) await(addr, command string) {
	m.t.Helper()
	harness.Until(m.ctx, m.t, fmt.Sprintf("%q succeeds on %s", command, addr), func() bool {
		if m.works(m.byAddr[addr], command) {
			return true
		}
		harness.Sleep(m.ctx, 2*pause)
		return false
	})
}

// startCUPS starts a cupsd as Debian does, with the standard paths. It shares its queues with the network.
func (m *move) startCUPS(addr string) *harness.Process {
	h := m.byAddr[addr]
	err := m.hosts.run(h, `for d in /run /var/spool /var/cache /var/log; do mount -t tmpfs -o mode=755 none $d; mkdir $d/cups; done
rm -rf /etc/cups/printers.conf* /etc/cups/classes.conf* /etc/cups/client.conf /etc/cups/ppd/*
printf '%s\n' 'Port 631' 'Listen /run/cups/cups.sock' 'Browsing No' 'DirtyCleanInterval 1' 'DefaultPaperSize Letter' 'LogLevel info' \
  'DefaultAuthType None' '<Location />' 'Order allow,deny' 'Allow all' '</Location>' \
  '<Policy default>' '<Limit All>' 'Order deny,allow' '</Limit>' '</Policy>' >/etc/cups/cupsd.conf`)
	if err != nil {
		m.t.Fatal(err)
	}
	m.t.Cleanup(func() {
		if m.t.Failed() {
			m.t.Logf("cupsd on %s said at last:\n%s", addr, harness.TailOf(fmt.Sprintf("/proc/%d/root/var/log/cups/error_log", h.pid), 15))
		}
	})
	cupsd := m.daemon(h, "cupsd -f")
	m.await(addr, "lpstat -r | grep -q 'is running'")
	return cupsd
}

// startOldServer starts a CUPS server with two raw queues and a PostScript queue. It accepts LPD, too.
func (m *move) startOldServer() *harness.Process {
	h := m.byAddr[oldServer]
	cupsd := m.startCUPS(oldServer)
	m.take(h, "lpadmin -p labels -E -v socket://"+labelsAddr)
	m.take(h, "lpadmin -p till -E -v socket://"+tillAddr)
	m.take(h, "lpadmin -p office -E -v socket://"+officeAddr+" -m drv:///sample.drv/generic.ppd -o PageSize=A4")
	m.daemon(h, `socat TCP-LISTEN:515,fork,reuseaddr EXEC:"/usr/lib/cups/daemon/cups-lpd -n",nofork`)
	m.await(oldServer, "ss -Hltn sport = :515 | grep -q .")
	return cupsd
}

// setUpDesktops creates the queues of the desktops for the old server.
func (m *move) setUpDesktops() {
	m.startCUPS(queuesDesktop)
	for _, name := range []string{"labels", "till"} {
		m.take(m.byAddr[queuesDesktop], fmt.Sprintf("lpadmin -p %s -E -v ipp://%s:631/printers/%[1]s", name, oldServer))
	}
	m.addDriverless("lpadmin -p office -E -v ipp://" + oldServer + ":631/printers/office -m everywhere")

	// cupsd tells cups-browsed over D-Bus that a job waits for a destination.
	h := m.byAddr[browsedDesktop]
	m.startCUPS(browsedDesktop)
	m.take(h, "mkdir /run/dbus")
	m.daemon(h, "dbus-daemon --system --nofork --nopidfile")
	m.await(browsedDesktop, "test -S /run/dbus/system_bus_socket")
	m.startBrowsed("BrowsePoll " + oldServer + ":631\nLocalQueueNamingRemoteCUPS RemoteName\n")
}

// addDriverless runs a command that sets up the queue "office". cupsd does that in the background: see cups.Scheduler.AddDriverless.
func (m *move) addDriverless(command string) {
	m.take(m.byAddr[queuesDesktop], ": >/var/log/cups/error_log; "+command)
	m.await(queuesDesktop, `grep -aq 'Printer "office" is now available' /var/log/cups/error_log`)
	m.take(m.byAddr[queuesDesktop], "lpadmin -p office -E")
}

// startBrowsed starts cups-browsed with further lines of configuration, and waits for its queues.
func (m *move) startBrowsed(lines string) {
	h := m.byAddr[browsedDesktop]
	const always = "BrowseRemoteProtocols none\nBrowseLocalProtocols none\nCreateRemoteRawPrinterQueues Yes\n"
	m.take(h, "echo '"+always+lines+"' >/etc/cups/cups-browsed.conf")
	m.browsed = m.serve(h, "cups-browsed --debug")
	for _, p := range m.printers() {
		m.await(browsedDesktop, fmt.Sprintf("lpstat -a %s | grep -q '^%[1]s accepting'; lpstat -p %[1]s | grep -q enabled", p.name))
	}
}

// fleetGuide is the page of the manual that describes the move.
const fleetGuide = "../docs/operating/fleet.md"

// asWritten replaces the manual's examples with the addresses of this company.
var asWritten = strings.NewReplacer("print.example", oneAddress, "10.1.0.0/16", "10.0.0.96/28")

// importPrinters starts HAProxy, and takes the steps of "Move in from CUPS".
func (m *move) importPrinters() {
	m.server = oneAddress
	// All these hosts share the test's processors. Beside other tests, a handshake can take longer than the example allows, and
	// HAProxy would take every member for dead. The tests of the load balancer use the example's own timeouts.
	const patient = `s/inter 1s/inter 10s fastinter 1s downinter 1s/; s/\(timeout connect\|timeout check\) [12]s/\1 10s/`
	m.take(m.byAddr[oneAddress], "sed '"+patient+"' "+example(m.t, "haproxy.cfg")+" >haproxy.cfg")
	m.daemon(m.byAddr[oneAddress], urgent+"haproxy -db -f haproxy.cfg")
	for i := range m.members {
		m.awaitReady(i)
	}
	m.take(m.member(0), fmt.Sprintf("cd /proc/%d/root/etc/cups; cp -r printers.conf ppd ~", m.byAddr[oldServer].pid))
	m.take(m.member(0), "export PRINTQ_SERVER=/var/lib/printq")
	for _, s := range stepsOf(m.t, fleetGuide, "## Move in from CUPS\n", 2) {
		m.take(m.member(0), strings.ReplaceAll(s.command, " classes.conf", "")) // the server has no classes
	}
}

// moveDesktops takes the steps of "Move the desktops".
func (m *move) moveDesktops() {
	for _, s := range stepsOf(m.t, fleetGuide, "## Move the desktops\n", 1) {
		for _, p := range m.printers() {
			m.take(m.member(0), strings.ReplaceAll(asWritten.Replace(s.command), "office", p.name))
		}
	}
	for _, s := range m.senders {
		m.await(s.addr, "curl -sfk -m 2 https://"+oneAddress+":631/readyz")
	}

	raw := m.adviceFor("Its own raw CUPS queues", "lpadmin ")
	m.take(m.byAddr[queuesDesktop], raw)
	m.take(m.byAddr[queuesDesktop], strings.ReplaceAll(raw, "labels", "till"))
	m.addDriverless(m.adviceFor("Other CUPS queues", "lpadmin "))

	const browsed = "Queues from cups-browsed"
	m.stopBrowsed()
	m.take(m.byAddr[browsedDesktop], m.adviceFor(browsed, "rm "))
	m.startBrowsed(m.adviceFor(browsed, "BrowsePoll ") + "\n" + m.adviceFor(browsed, "LocalQueueNaming"))
}

// stopBrowsed stops cups-browsed in order, so that it saves the options of its queues.
func (m *move) stopBrowsed() {
	m.browsed.Terminate()
	harness.Until(m.ctx, m.t, "cups-browsed has stopped", func() bool { return !m.browsed.Running() })
}

// adviceFor returns the code that begins with prefix, from the row of the manual's table for a kind of desktop.
func (m *move) adviceFor(desktop, prefix string) string {
	m.t.Helper()
	page, err := os.ReadFile(fleetGuide)
	if err != nil {
		m.t.Fatal(err)
	}
	found := regexp.MustCompile(`\| ` + desktop + ".*?`(" + prefix + "[^`]*)`").FindSubmatch(page)
	if found == nil {
		m.t.Fatalf("%s has no %q for %q", fleetGuide, prefix, desktop)
	}
	return asWritten.Replace(string(found[1]))
}

// query runs a printq command on a member, and reports whether that gave a result.
func (m *move) query(member int, command string, result any) bool {
	said, _ := m.command(m.ctx, m.member(member), "printq --server /var/lib/printq "+command+" -o json").Output() // an alarm sets the exit code
	return json.Unmarshal(said, result) == nil
}

// jobs returns all jobs of the cluster.
func (m *move) jobs() (jobs []api.Job) {
	m.t.Helper()
	harness.Until(m.ctx, m.t, "the jobs are listed", func() bool { return m.query(0, "jobs --limit 1000", &jobs) })
	return jobs
}

// alarms returns the alarms of all members.
func (m *move) alarms() (alarms []string) {
	m.t.Helper()
	for i := range m.members {
		var status struct{ Alarms []string }
		harness.Until(m.ctx, m.t, memberAddr(i)+" gives its status", func() bool { return m.query(i, "status", &status) })
		alarms = append(alarms, status.Alarms...)
	}
	return alarms
}

// checkQuiet checks that the day's work has left nothing for an operator to read or to do.
func (m *move) checkQuiet() {
	for _, j := range m.jobs() {
		if j.State != "completed" || len(j.Warnings) > 0 {
			m.t.Errorf("job %d, %q at %s, is %s (%s), with the warnings %+v", j.ID, j.Name, j.Printer, j.State, j.Reason, j.Warnings)
		}
	}
	if alarms := m.alarms(); len(alarms) > 0 {
		m.t.Errorf("there are alarms: %q", alarms)
	}
}

// comparePaper checks that two days gave the same pages, in the same order for each sender.
func (m *move) comparePaper(got, want map[string][]string) {
	for _, p := range m.printers() {
		if len(got[p.name]) != len(want[p.name]) {
			m.t.Errorf("%s printed %q\nwith CUPS it printed %q", p.name, got[p.name], want[p.name])
		}
		for _, s := range m.senders {
			now, before := s.pagesIn(got[p.name]), s.pagesIn(want[p.name])
			if !slices.Equal(now, before) {
				m.t.Errorf("for %s, %s printed %q\nwith CUPS it printed %q", s.name, p.name, now, before)
			}
		}
	}
}
