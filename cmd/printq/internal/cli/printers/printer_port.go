package printers

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"strings"

	"printq/cmd/printq/internal/cli"
	"printq/cmd/printq/internal/config"
	"printq/http/api"
	"printq/http/client"
	"printq/printer"
	"printq/printer/reach"
	"printq/printer/uri"
	"printq/printer/uri/field"
)

// portPath matches the path of a USB, parallel or serial port, with optional URI options. The path needs no quoting in a shell.
var portPath = regexp.MustCompile(`^/dev/[\w./:+,@=-]+(\?.*)?$`)

// portDevice returns the URI of a port on a member's machine. The URI names that member, because the same path is a different printer
// on any member that is added later.
func portDevice(ctx context.Context, a *cli.App, c *client.Client, name, port string) (string, error) {
	device := "file:" + port
	if _, err := printer.Open(device); err != nil { // which does not connect
		return "", cli.Usage("%v", err)
	}
	if uri.Has(device, "member") || uri.Has(device, "site") {
		return device, nil
	}
	v, err := c.Cluster(ctx)
	if err != nil {
		return "", err
	}
	local := a.UsesInstalledMember()
	if !local && len(v.Members) > 1 {
		return "", cli.Usage("say which member has this port: use '%s', where N is an ID from printq member list", uri.With(device, "member", "N"))
	}
	device = uri.With(device, "member", strconv.FormatUint(v.ID, 10))
	if !local {
		return device, nil
	}
	path := uri.Base(port)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		a.Warn("printer "+name, []api.Warning{{Message: path + " does not exist: check the path, and that the printer is plugged in and switched on"}})
	}
	// An administrator who has allowed only the numbered path keeps it. printq printer show suggests the lasting name.
	if lasting := withLastingName(device); lasting != device && (isAccepted(ctx, c, name, lasting) || !isAccepted(ctx, c, name, device)) {
		device, path = lasting, uri.LastingUSB(path)
	}
	return device, checkPortAllowed(ctx, a, c, name, device, path)
}

func isAccepted(ctx context.Context, c *client.Client, name, device string) bool {
	checks, err := checkChanges(ctx, c, []api.PrinterChange{{Name: name, Patch: api.PrinterPatch{"devices": []string{device}}}})
	return err == nil && checks[0].Problem == nil
}

// withLastingName replaces the numbered path of a USB printer on this machine with its lasting name, if it has one.
func withLastingName(device string) string {
	path := field.Address(device)
	if !isNumberedUSB(device) {
		return device
	}
	return strings.Replace(device, path, (&url.URL{Path: uri.LastingUSB(path)}).EscapedPath(), 1)
}

func isNumberedUSB(device string) bool {
	return uri.Scheme(device) == "file" && uri.NumberedUSB.MatchString(field.Address(device))
}

// usbAdvice suggests a lasting name for a USB printer with a numbered path. It is empty for any other device.
// local is the ID of the member on this machine, or "".
func usbAdvice(p *api.Printer, device, local string) string {
	const risk = "After a restart or replugging, this path can lead to another USB printer. "
	switch lasting := withLastingName(device); {
	case !isNumberedUSB(device):
		return ""
	case lasting != device && local != "" && uri.Get(device, "member") == local:
		return risk + "If the right printer is there now, use its lasting name: " + editCommand(p, device, lasting)
	}
	return risk + "Run printq site ports on the printer's computer, and set the lasting name that it lists with printq printer edit --address."
}

// localMember returns the ID of the member on this machine, or "" if the command does not use that member.
func localMember(ctx context.Context, a *cli.App, c *client.Client) string {
	if !a.UsesInstalledMember() {
		return ""
	}
	v, err := c.Cluster(ctx)
	if err != nil {
		return ""
	}
	return strconv.FormatUint(v.ID, 10)
}

// checkPortAllowed prints the steps that let the installed member use a port, and returns an error, unless none are needed.
func checkPortAllowed(ctx context.Context, a *cli.App, c *client.Client, name, device, path string) error {
	checks, err := checkChanges(ctx, c, []api.PrinterChange{{Name: name, Patch: api.PrinterPatch{"devices": []string{device}}}})
	if err != nil {
		return err
	}
	var steps []string
	refusal := checks[0].Problem
	if refusal != nil {
		if refusal.Type != api.ProblemInvalid || refusal.Code == "printer-name" { // otherwise it is the path, since the URI is valid
			return withValidName(refusal, name)
		}
		file, err := config.Read(a.Installed.Config)
		if err != nil {
			return err
		}
		steps = allowPathSteps(file, path)
	}
	service := a.Installed.Service
	if service.HidesDevices(ctx) {
		steps = append(steps, openSandboxStep)
	}
	if refusal == nil && len(steps) == 0 {
		return nil
	}
	restart := "Restart the member."
	if service.Managed() {
		restart = "Restart the member:\nsudo systemctl restart printq"
	}
	fmt.Fprintf(a.Stderr, "This member is not allowed to use %s yet.\n\n", path)
	for i, step := range append(steps, restart) {
		fmt.Fprintf(a.Stderr, "%d. %s\n\n", i+1, strings.ReplaceAll(step, "\n", "\n     "))
	}
	return cli.Usage("nothing was added: follow these steps, then run this command again")
}

const openSandboxStep = `Give the service access to USB, parallel and serial ports:
sudo mkdir -p /etc/systemd/system/printq.service.d
printf '[Service]\nPrivateDevices=no\nSupplementaryGroups=lp dialout\n' | sudo tee /etc/systemd/system/printq.service.d/ports.conf
sudo systemctl daemon-reload`

// allowPathSteps returns the step that adds a path to device-path, or none if the file already allows the path.
func allowPathSteps(file *config.File, path string) []string {
	if file.Value("device-path") == nil {
		return []string{fmt.Sprintf("Allow the path:\n"+`printf '\ndevice-path = [%q]\n' | sudo tee -a %s`, path, file.Path)}
	}
	paths := file.Strings("device-path")
	if policy, err := reach.New(reach.Options{Paths: paths}); err == nil && policy.CheckFile(path) == nil {
		return nil
	}
	var quoted []string
	for _, p := range append(paths, path) {
		quoted = append(quoted, strconv.Quote(p))
	}
	return []string{fmt.Sprintf("In %s, change the setting device-path to:\ndevice-path = [%s]", file.Path, strings.Join(quoted, ", "))}
}
