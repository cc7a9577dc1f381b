package printers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/fleet"
	"printq/http/api"
	"printq/http/client"
	"printq/printer/device"
	"printq/printer/language"
	"printq/printer/printersetting"
	"printq/printer/uri"
)

// addFlags are those of printq printer add, apart from the settings.
type addFlags struct {
	kind, paper, dpi, site string
	dryRun                 bool
	cause                  api.Cause
}

// An addition is what printq printer add prints as JSON.
type addition struct {
	*api.Printer
	// Detection is missing if a URI was given.
	Detection *api.Detection `json:"detection,omitempty"`
	dryRun    bool
}

func newPrinterAddCmd(a *cli.App) *cobra.Command {
	var f addFlags
	c := &cobra.Command{
		Use: "add NAME ADDRESS", Short: "Detect the printer at an address, and add it",
		Long: `Detect the printer at an address, and add it. ADDRESS is an IP address or a host name, with an
optional port. The command never changes an existing printer.

The leader queries the printer over IPP and SNMP, and checks for open ports. Detection prints
nothing. The command shows the model, the printer language, and what printq can guarantee on this
printer. If the printer is replaced later, printq detects the new one by itself.

If the printer does not report its language, the command asks you for the kind of printer. You can
also set --kind:

` + kindHelp() + `

The kinds zebra, epson, star, starprnt and ql use status queries, which other brands may print as
text. For any other kind, run printq printer check to test whether the printer supports queries, and
to get a URI with stronger guarantees.

If nothing responds at ADDRESS, no printer is added. To add a printer that is turned off, give
socket://ADDRESS or another device URI instead. printq detects the printer before its first job.

` + deviceURIs + `

For a USB, parallel or serial printer on a member's machine, run the command on that machine. Give
the device path as ADDRESS, such as /dev/usb/lp0. For a USB printer, the command stores a name that
stays the same after a restart. If the installed member is not allowed to use the path, the command
shows how to allow it.

For a printer at a remote site, add --site (see printq site). The site's agent detects the printer
and sends jobs to it. ADDRESS can also be a device path on the agent's computer, as listed there by
printq site ports.`,
		Example: `  printq printer add office 10.0.0.9 --location "2nd floor"
  printq printer add office 10.0.0.9 --dry-run
  printq printer add labels 10.0.0.7 --kind zebra --paper 100x50mm --dpi 300
  printq printer add receipts /dev/usb/lp0 --kind receipt
  printq printer add till 192.168.1.50 --site shop-17
  printq printer add spare ipp://10.0.0.8/ipp/print`,
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			patch, err := flagPatch(c, false)
			if err != nil {
				return err
			}
			if f.site, err = siteFlag(c); err != nil {
				return err
			}
			return addPrinter(c.Context(), a, args[0], strings.TrimSpace(args[1]), patch, f)
		},
	}
	for _, s := range printersetting.Table {
		if s.Kind != printersetting.State && s.Kind != printersetting.Devices && s.Name != "alias_of" {
			c.Flags().StringArray(s.Flag, nil, "set "+s.Usage())
		}
	}
	c.Flags().StringVar(&f.kind, "kind", "", "`KIND` of printer, if the printer does not report its language: "+fleet.KindNames())
	c.Flags().StringVar(&f.paper, "paper", "", "label or roll `SIZE`, such as 100x50mm, 4x6in or 58mm")
	c.Flags().StringVar(&f.dpi, "dpi", "", "the printer's resolution in `DPI`, such as 203 or 300")
	c.Flags().String("site", "", "`NAME` of the remote site where the printer is")
	c.Flags().BoolVar(&f.dryRun, "dry-run", false, "detect the printer and check the settings, but do not add it")
	a.CauseFlags(c, &f.cause)
	return c
}

func addPrinter(ctx context.Context, a *cli.App, name, address string, patch api.PrinterPatch, f addFlags) error {
	if f.kind != "" && language.KindNamed(f.kind) == nil {
		return cli.Usage("--kind must be %s, got %.64q", fleet.KindNames(), f.kind)
	}
	c, err := a.Client()
	if err != nil {
		return err
	}
	if err := checkUnused(ctx, c, name); err != nil {
		return err
	}
	added := addition{dryRun: f.dryRun}
	uri := address
	if f.site == "" && portPath.MatchString(address) {
		if uri, err = portDevice(ctx, a, c, name, address); err != nil {
			return err
		}
		if f.kind == "" && !strings.Contains(address, "?") && a.Interactive() {
			k, paper, err := askKind(ctx, a, "printq cannot detect the printer at "+address+".", f.paper)
			if err != nil {
				return err
			}
			f.kind, f.paper = k.Name, paper
		}
	} else if fleet.IsAddress(address, f.site) || isHostNamedLikePort(ctx, c, address, f.site) {
		if added.Detection, err = detectPrinter(ctx, a, c, api.Detect{Address: address, Printer: name, Site: f.site}, f.kind); err != nil {
			return err
		}
		uri = fleet.DeviceOf(added.Detection)
	} else if uri, err = fleet.AtSite(uri, f.site); err != nil {
		return cli.Usage("%v", err)
	}
	if uri, err = completeDevice(ctx, a, uri, added.Detection, f); err != nil {
		return err
	}
	patch["devices"] = []string{uri}
	if added.Printer, err = createPrinter(ctx, c, api.PrinterChange{Name: name, Patch: patch}, f); err != nil {
		return withValidName(err, name)
	}
	a.Warn("printer "+name, added.Warnings)
	if warning := webAddressWarning(name, uri); warning != "" {
		a.Warn("printer "+name, []api.Warning{{Message: warning}})
	} else if isPortWithoutLanguage(uri) && isWindowsSite(ctx, c, f.site) {
		a.Hint("printq cannot detect a printer on a port, so it does not know this printer's language. "+
			"Name it with --kind %s. If you have added it already, use printq printer edit %s --kind", fleet.KindNames(), name)
	}
	if isNumberedUSB(uri) {
		a.Hint("%s", usbAdvice(added.Printer, uri, localMember(ctx, a, c)))
	}
	if err := cli.PrintOne(a, added, added.write); err != nil {
		return err
	}
	if f.dryRun {
		fmt.Fprintln(a.Stderr, "Dry run, nothing was added.")
	} else {
		fmt.Fprintf(a.Stderr, "Added. To try it: printq printer test %s\n", name)
	}
	return nil
}

// webAddressWarning is for a URI that looks as if it was copied from a browser. It is empty for any other.
func webAddressWarning(name, uri string) string {
	u, err := url.Parse(uri)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Port() != "" || strings.Trim(u.Path, "/") != "" {
		return ""
	}
	return "this URI is used for IPP, but looks like that of the printer's web page. To have the printer detected, give only its address, " + u.Host +
		". If you have added it already, first run printq printer rm " + name
}

// checkUnused refuses the name of a printer that exists, before any device is contacted.
func checkUnused(ctx context.Context, c *client.Client, name string) error {
	var p api.Printer
	switch err := c.Get(ctx, client.PrinterPath(name), nil, &p); {
	case err == nil:
		return conflict("there is a printer %s already: choose another name, or change it with printq printer edit", p.Name)
	case errors.Is(err, client.ErrNoServer):
		return err
	}
	return nil // the request that adds it has a condition, too
}

// detectPrinter returns what is at an address, if that is one printer that can be added.
func detectPrinter(ctx context.Context, a *cli.App, c *client.Client, what api.Detect, kind string) (*api.Detection, error) {
	name, address := what.Printer, what.Address
	command := "printq printer add " + name + " URI"
	if what.Site != "" {
		command += " --site " + what.Site
	}
	authority := fleet.Authority(address)
	byURI := fmt.Sprintf("%s, with a URI such as socket://%s or ipp://%s/ipp/print", command, authority, strings.TrimSuffix(authority, ":9100"))
	a.Hint("Asking %s ...", cli.Printable(address))
	d, err := detect(ctx, c, what)
	advice := windowsPortAdvice(address)
	if advice != "" && !isWindowsSite(ctx, c, what.Site) {
		advice = ""
	}
	switch {
	case advice != "" && isProblem(err, api.ProblemInvalid): // such as LPT1: with its colon
		return nil, fmt.Errorf("%w. %s", err, advice)
	case err != nil:
		return nil, err
	case d.Device != "" || fleet.AsksPerson(d):
		return d, nil
	case mayBeZebra(d) && strings.EqualFold(kind, "zebra"):
		d.Device = d.Candidates[0].Device
		d.Promise = d.Candidates[0].Promise
		d.Languages = []string{"zpl"}
		return d, nil
	case d.InUse && d.UsedBy != "":
		return nil, conflict("the printer %s prints there already: for a second name, use printq printer set %s --alias-of %[1]s", d.UsedBy, name)
	case d.InUse:
		return nil, conflict("another printer prints there already, and a device belongs to one printer")
	}
	fmt.Fprintln(a.Stderr, cli.Printable(d.Summary))
	for _, p := range d.Tried {
		fmt.Fprintln(a.Stderr, cli.Printable("  "+p.What+": "+p.Result))
	}
	for _, candidate := range d.Candidates {
		fmt.Fprintln(a.Stderr, cli.Printable("  found "+candidate.Device))
	}
	switch {
	case mayBeZebra(d):
		return nil, cli.Usage("nothing was added: if it is a Zebra, add --kind zebra")
	case d.Found && len(d.Candidates) == 0: // the summary says what to do at the printer
		return nil, errors.New("nothing was added")
	case d.Found:
		return nil, cli.Usage("nothing was added: say where to print, with %s", command)
	case advice != "":
		return nil, errors.New("nothing was added. " + advice)
	}
	return nil, fmt.Errorf("nothing was added. To add a printer that is off, use %s", byURI)
}

// createPrinter creates a printer unless it exists, and returns it. A dry run returns what it would be.
func createPrinter(ctx context.Context, c *client.Client, change api.PrinterChange, f addFlags) (*api.Printer, error) {
	checks, err := checkChanges(ctx, c, []api.PrinterChange{change})
	switch {
	case err != nil:
		return nil, err
	case checks[0].Problem != nil:
		return nil, checks[0].Problem
	case f.dryRun:
		return checks[0].Printer, nil
	}
	p := checks[0].Printer
	err = makeStep(ctx, c, &fleet.Step{Place: fleet.Place{Name: change.Name}, Change: change, New: p}, f.cause)
	if isProblem(err, api.ProblemPrecondition) {
		return nil, conflict("somebody else has just added a printer %s, and it was not changed", change.Name)
	}
	return p, err
}

// unknownPaper says what follows if the size of the labels is not known, and how to set it. It is empty if no size is needed.
func (added addition) unknownPaper() string {
	d, device := added.Detection, cmp.Or(added.Detection.Device, added.Devices[0])
	const coversSeveral = "NOT KNOWN: a page that is larger than a label would cover several. "
	risk := fmt.Sprintf("%g mm long, WIDTH ", d.LabelLength)
	size := fmt.Sprintf("WIDTHx%gmm", d.LabelLength)
	advice := "Give their width with --paper, such as 50mm."
	switch {
	case d.LabelLength > 0 && uri.Has(device, "length"):
		risk += "NOT KNOWN: a page that is wider than a label would be cut off. "
	case d.LabelLength > 0:
		risk += coversSeveral
	case len(d.Languages) > 0 && language.Named(d.Languages[0]).NeedsLabelSize() && !uri.Has(device, "media"):
		risk, size = coversSeveral, "WIDTHxLENGTHmm"
		advice = "Give their size with --paper, such as 100x50mm."
	default:
		return ""
	}
	if !added.dryRun {
		advice = "Fill in their size, and run: printq printer edit " + cli.ShellWord(added.Name) + " --paper " + size
	}
	return risk + advice
}

func (added addition) write(w io.Writer) {
	cli.Fact(w, "printer", added.Name)
	cli.Fact(w, "device", strings.Join(added.Devices, " "))
	d := added.Detection
	if d == nil {
		return
	}
	cli.Fact(w, "model", cmp.Or(d.Model, "not known"))
	cli.Fact(w, "language", strings.Join(d.Languages, ", "))
	if d.DPI > 0 {
		cli.Fact(w, "resolution", fmt.Sprintf("%d dpi", d.DPI))
	}
	cli.Fact(w, "paper", d.Media)
	if d.Media == "" {
		cli.Fact(w, "paper", added.unknownPaper())
	}
	switch {
	case d.Device == "" && uri.Has(added.Devices[0], "status"):
		cli.Fact(w, "promise", "Not known yet. printq finds out by itself, and shows the result in printq printer show "+added.Name+".")
		return
	case d.Device == "":
		cli.Fact(w, "promise", "Not known yet. printq printer check "+added.Name+" finds out whether this printer can confirm what it prints.")
		return
	}
	for _, c := range d.Candidates {
		if c.Device == d.Device {
			p := device.Promise(c.Promise)
			flags := strings.NewReplacer("add &media=", "use --paper ", "add &dpi=", "use --dpi ")
			cli.Fact(w, "promise", flags.Replace(strings.Replace(c.Note, p.Sentence(), p.SummaryAt(c.Device), 1))) // further notes stay
		}
	}
	for _, c := range d.Candidates {
		if c.Device != d.Device {
			p := device.Promise(c.Promise)
			if strings.HasPrefix(c.Note, device.PromiseForwarded.Sentence()) { // it has no keyword of its own
				p = device.PromiseForwarded
			}
			cli.Fact(w, "also possible", cmp.Or(c.ShortDevice, c.Device)+": "+p.SummaryAt(c.Device))
		}
	}
}

// conflict returns an error with the exit code of a request that the cluster's state does not allow.
func conflict(format string, args ...any) error {
	return &api.Problem{Status: http.StatusConflict, Title: "Not possible in this state", Detail: fmt.Sprintf(format, args...)}
}
