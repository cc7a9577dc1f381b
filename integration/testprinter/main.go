// Command testprinter runs a printer of package emulator, for trying printq and for testing programs that print.
//
//	go run ./integration/testprinter [-kind KIND] [-host 127.0.0.1] [-port 9100] [-control 8640] [-out paper]
//
// It prints the command that adds it to a cluster, and then a line for each sheet, which it also writes to a file. A POST to the
// control port causes a fault, or ends all faults. The flag -help lists the requests.
//
// The emulator keeps all sheets in memory, so this is no printer for a load test.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"printq/integration/emulator"
)

// A kind is a printer model.
type kind struct {
	printer string // the name that it gets in printq
	flags   string // of the printq printer add that it proposes
	model   emulator.Options
	read    func(sheet []byte) view
}

var kinds = map[string]kind{
	"label":    {"labels", " --kind zebra --paper 100x50mm", emulator.ZebraZT410, readLabel},
	"receipt":  {"receipts", " --kind epson", emulator.EpsonTMT88V, readReceipt},
	"star":     {"receipts", " --kind star", emulator.StarTSP143, readStar},
	"starprnt": {"receipts", " --kind starprnt", emulator.StarMCPrint3, readStar},
	"ql":       {"shelves", "", emulator.BrotherQL820NWB, readQL},
	"laser":    {"office", " --kind office", emulator.Options{ID: "Test laser", Languages: []string{"PCL", "PCLXL"}}, readPage},

	// These need no flags, since printq detects them.
	"eu-zebra":     {"labels", "", emulator.ZebraZT410, readLabel},
	"eu-epson":     {"receipts", "", emulator.EuropeanEpson, readReceipt},
	"eu-epson-tls": {"receipts", "", emulator.EuropeanEpson, readReceipt},
}

const loopback = "127.0.0.1"

const usage = `Usage: testprinter [flags]

Run an emulated network printer, and show the command that adds it to printq. Start the members with
--device-net 127.0.0.0/8, or they refuse its address. The printer follows the manufacturers' manuals,
and a real printer may behave differently. It keeps every sheet in memory, so do not use it for load
tests.

Each sheet becomes a line on standard output and a numbered file: .png if printq has rendered the
sheet, and otherwise .zpl or .txt. A damaged sheet has -torn in its name. The line of a receipt ends
with "not cut" if the receipt stays on the roll. Each pulse to a cash drawer also gets a line.

To cause a fault, send a POST request to the control port, as in curl -X POST 127.0.0.1:8640/jam:

  /jam         jam the printer; a label or receipt printer reports an open cover
  /empty       run out of paper
  /power-off   lose power, and the data that has not printed
  /fix         end all faults that have happened
  /roll/ROLL   load a Brother QL with 62x29 (the roll at the start), 29x90, 62 or 62red

With ?after=N, a fault happens after N more sheets. A power failure then tears the next sheet, which
puts its job in doubt.

The European kinds have the ports of a new printer in Europe, and no SNMP. printq detects only these
kinds without --kind:

  eu-zebra       ZPL with TLS on 9143; IPPS on 631 describes the printer, but accepts no jobs
  eu-epson       9100 and 9143 discard all data; ePOS-Print answers on 443, and gives 404 on 80;
                 printq adds nothing, and names Secure Printing
  eu-epson-tls   the same, but 9143 answers and prints

These kinds ignore -port, and need the right to listen below port 1024. No other program may listen
on their ports for all addresses. Give each printer its own -host, such as 127.0.0.2, and its own
-out. They make a new key at each start, so run printq printer adopt after a restart.

Flags:
`

// A config has the values of the flags.
type config struct {
	kind, out     string
	host          string
	port, control int
	sheetTime     time.Duration
}

func main() {
	var c config
	flag.StringVar(&c.kind, "kind", "label", "the `KIND` of printer: label (ZPL), ql (Brother QL), receipt (ESC/POS), star (TSP100), starprnt (mC-Print3), laser (PCL), "+
		"or eu-zebra, eu-epson and eu-epson-tls (as sold in Europe, on their standard ports)")
	flag.StringVar(&c.host, "host", loopback, "listen on this `ADDRESS` or host name; anybody who reaches it can print and cause faults")
	flag.IntVar(&c.port, "port", 9100, "take jobs on this `PORT`; 0 picks a free one")
	flag.IntVar(&c.control, "control", 8640, "take requests for faults on this `PORT`; 0 picks a free one")
	flag.StringVar(&c.out, "out", "paper", "write each sheet to a file in `DIR`")
	flag.DurationVar(&c.sheetTime, "sheet-time", 300*time.Millisecond, "the `TIME` that a sheet takes")
	flag.Usage = func() {
		fmt.Fprint(flag.CommandLine.Output(), usage)
		flag.PrintDefaults()
	}
	flag.Parse()
	if flag.NArg() > 0 {
		fmt.Fprintf(os.Stderr, "testprinter takes no arguments. For a fault, run: curl -X POST %s/jam\n", c.address(c.control))
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, c, os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "testprinter:", err)
		os.Exit(1)
	}
}

// run runs the printer until ctx ends.
func run(ctx context.Context, c config, stdout io.Writer) error {
	k, ok := kinds[c.kind]
	if !ok {
		return fmt.Errorf("-kind must be label, ql, receipt, star, starprnt, laser, eu-zebra, eu-epson or eu-epson-tls, got %q", c.kind)
	}
	if c.sheetTime < 0 {
		return fmt.Errorf("-sheet-time must not be negative, got %v", c.sheetTime)
	}
	c.host = cmp.Or(c.host, loopback)
	k.model.PageTime = c.sheetTime
	p := emulator.NewJetDirect(k.model)
	ports := &emulator.European{Listen: func(port int) (net.Listener, error) { return net.Listen("tcp", c.address(port)) }}
	defer ports.Close()
	defer p.Close()
	var addr string
	var err error
	switch c.kind {
	case "eu-zebra":
		err = ports.StartZebra(p)
	case "eu-epson", "eu-epson-tls":
		err = ports.StartEpson(p, c.kind == "eu-epson-tls")
	default:
		if addr, err = c.start(p); err != nil {
			return fmt.Errorf("-port: %w", err)
		}
	}
	if err != nil {
		return fmt.Errorf("-kind %s needs the standard ports, and the right to listen below 1024: %w", c.kind, err)
	}
	target := cmp.Or(strings.TrimSuffix(addr, ":9100"), c.host)
	if c.kind == "ql" { // only a URI can name the port of its SNMP agent
		agent, err := p.StartSNMP(c.address(0))
		if err != nil {
			return fmt.Errorf("start the SNMP agent: %w", err)
		}
		target = fmt.Sprintf("'socket://%s?status=ql&snmp=%s'", target, agent[strings.LastIndex(agent, ":")+1:])
	}
	control, err := net.Listen("tcp", c.address(c.control))
	if err != nil {
		return fmt.Errorf("-control: %w", err)
	}
	defer control.Close()
	out, err := openFolder(c.out, k.read)
	if err != nil {
		return fmt.Errorf("-out: %w", err)
	}
	fmt.Fprintf(stdout, "Add this %s printer:  printq printer add %s %s%s\n", c.kind, k.printer, target, k.flags)
	fmt.Fprintf(stdout, "Cause a fault:  curl -X POST %s/jam  (or %s)\n", control.Addr(), otherRequests)

	server := &http.Server{Handler: panel{p, k.model.Thermal.Language != "", c.kind == "ql"}, ReadHeaderTimeout: 10 * time.Second}
	var serving sync.WaitGroup
	defer serving.Wait()
	defer server.Close()
	serving.Go(func() { _ = server.Serve(control) }) // it ends with Close
	if err := out.collect(ctx, p, stdout); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

func (c config) start(p *emulator.JetDirect) (addr string, err error) {
	if c.port != 0 {
		return c.address(c.port), p.StartAt(c.address(c.port))
	}
	if c.host != loopback {
		return "", errors.New("with -host, the port must not be 0")
	}
	return p.Start()
}

func (c config) address(port int) string { return net.JoinHostPort(c.host, fmt.Sprint(port)) }
