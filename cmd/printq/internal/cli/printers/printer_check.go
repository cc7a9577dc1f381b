package printers

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
	"printq/printer/check"
	"printq/printer/uri"
)

func newPrinterCheckCmd(a *cli.App) *cobra.Command {
	var body api.CheckRequest
	var record, replay string
	c := &cobra.Command{
		Use: "check NAME", Short: "Test a printer interactively to see what printq can guarantee",
		Long: `Test a printer to see what printq can guarantee on it. You need to be at the printer. The check
takes about five minutes and uses up to 20 sheets. Other jobs do not print on the device during the
check. Press Ctrl-C to stop the check and free the printer.

The command gives you instructions, asks what printed, and compares your answers with the printer's
reports. It reads answers from standard input, one per line. On a PJL or ZPL printer, an optional
speed test uses 13 more sheets. That test compares printing with and without the window option,
which sends pages ahead.

The check changes no settings in the printer or in printq. At the end, it shows the command that
applies the recommended settings. It also saves a record, which contains no addresses, serial
numbers or documents.`,
		Example: `  printq printer check office
  printq printer check pool --device socket://10.0.0.9 --record left.json
  printq printer check --replay left.json`,
		Args: func(c *cobra.Command, args []string) error {
			if c.Flags().Changed("replay") {
				return cobra.NoArgs(c, args)
			}
			return cobra.ExactArgs(1)(c, args)
		},
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return replayCheck(a, replay)
			}
			return a.WithName(func(ctx context.Context, c *client.Client, name string) error {
				return checkPrinter(ctx, a, c, name, body, record)
			})(c, args)
		},
	}
	c.Flags().StringVar(&body.Device, "device", "", "the `URI` of the device to check, if the printer has several")
	c.Flags().StringVar(&record, "record", "", "save the record in this new `FILE` (default printer-check-DATE-TIME.json)")
	c.Flags().StringVar(&replay, "replay", "", "evaluate the saved record in `FILE` again, without a printer or a cluster")
	c.MarkFlagsMutuallyExclusive("replay", "record")
	c.MarkFlagsMutuallyExclusive("replay", "device")
	a.CauseFlags(c, &body.Cause)
	return c
}

func checkPrinter(ctx context.Context, a *cli.App, c *client.Client, name string, body api.CheckRequest, path string) error {
	var p api.Printer
	if err := c.Get(ctx, client.PrinterPath(name), nil, &p); err != nil {
		return err
	}
	file, err := createRecord(path) // before any paper is spent
	if err != nil {
		return err
	}
	defer file.Close()
	fmt.Fprint(a.Stderr, silentAdvice(&p, body.Device))
	state, err := runCheck(ctx, a, c, p.Name, body)
	if state.Record == nil {
		return errors.Join(err, os.Remove(file.Name()))
	}
	return errors.Join(reportCheck(a, &p, state, file), err)
}

// silentAdvice has lines for the devices that have not answered the queries of their URI: a check cannot begin there.
// device is the one that was chosen, or empty.
func silentAdvice(p *api.Printer, device string) (advice string) {
	for _, d := range p.Status {
		address := uri.Base(d.URI)
		silent := !d.Resumed && (d.Class == "" || d.Reason == "connecting-to-device" || d.Reason == "timed-out")
		epson := ""
		if uri.Scheme(d.URI) == "socket" && strings.EqualFold(uri.Get(d.URI, "status"), "escpos") {
			epson = "If it is an Epson, first turn off Secure Printing on its web page. With that setting, receipts are lost without the queries.\n"
		}
		quiet := check.WithoutStatus(d.URI)
		if removable := quiet != d.URI && !uri.Has(d.URI, "tls"); silent && removable && slices.Contains([]string{"", address, d.URI}, device) {
			advice += cli.Printable(address) + " has not answered the status queries of its URI yet, and the check cannot begin until it does.\n" + epson +
				"Is it on and ready? Then it may not know them. Take them out, wait a minute, and run the check, which proposes them if they work:\n" +
				"  " + cli.Printable(editCommand(p, d.URI, quiet)) + "\n"
		}
	}
	return advice
}

// runCheck starts a check and talks with the person. If it ends early, the state is what could be saved.
func runCheck(ctx context.Context, a *cli.App, c *client.Client, name string, body api.CheckRequest) (api.Check, error) {
	talk := &checkTalk{app: a, client: c, typed: readAnswers(a.Stdin)}
	var started api.Check
	r := &client.Request{Method: http.MethodPost, Path: client.PrinterPath(name) + "/checks", Key: rand.Text(), Repeatable: true}
	if err := c.Call(ctx, r, body, &started); err != nil {
		return api.Check{}, err
	}
	talk.say("No other job prints on this device during the check. Ctrl-C ends it and frees the printer.")
	talk.path = fmt.Sprintf("%s/%d", r.Path, started.Job.ID)
	state, err := talk.follow(ctx)
	heardEnd := err == nil && state.Record != nil
	switch {
	case err != nil:
		state = talk.cancel(ctx, body.Cause)
	case state.Failure != "":
		err = cutShort(state.Failure)
	case state.Record == nil:
		return state, errors.New("the leader has changed at the end of the check, and its record is lost: run the check again")
	}
	if err != nil && talk.seen > 0 {
		talk.sayWhatIsLeft(heardEnd, state.Record != nil)
	}
	return state, err
}
