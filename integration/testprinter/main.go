// Command testprinter runs a printer of package emulator, for trying printq and for testing programs that print.
//
//	go run ./integration/testprinter [-kind KIND] [-host 127.0.0.1] [-port 9100] [-control 8640] [-out paper]
//
// It prints the command that adds it to a cluster, and then a line for each sheet, which it also writes to a file. A POST to the
// control port causes a fault, or ends all faults. docs/reference/test-printer.md lists the requests.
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
	query   string // of its device URI
	model   emulator.Options
	read    func(sheet []byte) view
}

var kinds = map[string]kind{
	"label":    {"labels", "", emulator.ZebraZT410, readLabel},
	"receipt":  {"receipts", "?status=escpos", emulator.EpsonTMT88V, readReceipt},
	"star":     {"receipts", "?status=star", emulator.StarTSP143, readStar},
	"starprnt": {"receipts", "?status=star&speaks=starprnt", emulator.StarMCPrint3, readStar},
	"ql":       {"shelves", "?status=ql", emulator.BrotherQL820NWB, readQL},
	"laser":    {"office", "?pjl=on", emulator.Options{ID: "Test laser", Languages: []string{"PCL", "PCLXL"}}, readPage},

	// These have no query, since they are added by their address.
	"eu-zebra":     {"labels", "", emulator.ZebraZT410, readLabel},
	"eu-epson":     {"receipts", "", emulator.EuropeanEpson, readReceipt},
	"eu-epson-tls": {"receipts", "", emulator.EuropeanEpson, readReceipt},
}

const loopback = "127.0.0.1"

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
	if c.kind == "ql" {
		agent, err := p.StartSNMP(c.address(0))
		if err != nil {
			return fmt.Errorf("start the SNMP agent: %w", err)
		}
		k.query += "&snmp=" + agent[strings.LastIndex(agent, ":")+1:]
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
	add := fmt.Sprintf("set %s --device 'socket://%s%s'", k.printer, addr, k.query)
	if c.kind == "label" {
		add = fmt.Sprintf("add %s socket://%s --kind zebra --paper 100x50mm", k.printer, strings.TrimSuffix(addr, ":9100"))
	} else if addr == "" {
		add = fmt.Sprintf("add %s %s", k.printer, c.host)
	}
	fmt.Fprintf(stdout, "Add this %s printer:  printq printer %s\n", c.kind, add)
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
