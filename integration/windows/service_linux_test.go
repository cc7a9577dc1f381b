package windows

import (
	"bytes"
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/internal/press"
	"printq/integration/internal/siteagent"
	"printq/integration/internal/wine"
)

// A commandPrompt runs commands with cmd.exe in C:\, which is where the person has put printq.exe.
type commandPrompt struct {
	*wine.Prefix
	ctx context.Context
	t   *testing.T
}

func (p commandPrompt) check(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p commandPrompt) read(path string) []byte {
	p.t.Helper()
	content, err := os.ReadFile(path)
	p.check(err)
	return content
}

// download puts a printq.exe into C:\ that differs from others by a suffix, and returns its content.
func (p commandPrompt) download(suffix string) []byte {
	program := append(p.read(wine.Program()), suffix...)
	p.check(os.WriteFile(p.DriveC("printq.exe"), program, 0o700))
	return program
}

// enter runs a line from a batch file, so that only cmd.exe interprets its quotes.
func (p commandPrompt) enter(line string) harness.Outcome {
	p.check(os.WriteFile(p.DriveC("line.bat"), []byte("@echo off\r\ncd /d C:\\\r\n"+line+"\r\nexit %errorlevel%\r\n"), 0o600))
	return p.Run(p.Command(p.ctx, "cmd", "/c", `C:\line.bat`))
}

func (p commandPrompt) want(line string, code int, text string) {
	p.t.Helper()
	if out := p.enter(line); out.Code != code || !strings.Contains(out.Stdout+out.Stderr, text) {
		p.t.Fatalf("%s: got %+v, want code %d and %q", line, out, code, text)
	}
}

func (p commandPrompt) awaitStatus(prefix string) {
	p.t.Helper()
	harness.Until(p.ctx, p.t, "the status is "+prefix, func() bool {
		return bytes.HasPrefix(p.read(p.DriveC("ProgramData/printq/site/status.txt")), []byte(prefix))
	})
}

func (p commandPrompt) awaitStop() {
	p.t.Helper()
	harness.Until(p.ctx, p.t, "the service stops", func() bool {
		return p.enter(`wmic process get name >processes.txt`).Code == 0 &&
			!bytes.Contains(bytes.ReplaceAll(p.read(p.DriveC("processes.txt")), []byte{0}, nil), []byte("printq")) // UTF-16
	})
}

// manual returns the commands in a section of the manual.
func (p commandPrompt) manual(title string) (commands []string) {
	p.t.Helper()
	_, section, _ := strings.Cut(string(p.read("../../docs/operating/sites.md")), "## "+title+"\n")
	section, _, _ = strings.Cut(section, "\n##")
	for line := range strings.Lines(section) {
		if strings.HasPrefix(line, "    ") {
			commands = append(commands, strings.TrimSpace(line))
		}
	}
	if len(commands) == 0 {
		p.t.Fatalf("the manual has no commands under %q", title)
	}
	return commands
}

func TestServiceLifeCycle(t *testing.T) {
	t.Parallel()
	till := commandPrompt{wine.New(t), harness.Within(t, 3*time.Minute), t}
	ctx := till.ctx
	c := harness.StartSingle(ctx, t)
	newJoin := func() string {
		return strings.Replace(till.manual("Install on Windows")[0], "CODE", siteagent.AddSite(ctx, c, "shop", api.SiteCodeRequest{}).Code, 1)
	}
	revoked, join := newJoin(), newJoin()
	upgrade, restart, look := till.manual("Upgrade on Windows")[0], till.manual("Change the settings"), till.manual("Check the agent")
	settings, installed := till.DriveC("ProgramData/printq/site.toml"), till.DriveC("Program Files/printq/printq.exe")
	first := till.download("1")

	// These refusals do not use the code up.
	till.check(os.Symlink(t.TempDir(), till.DriveC("ProgramData/printq")))
	till.want(join, 1, `C:\ProgramData\printq is a link`)
	till.want(join+` --data C:\ProgramData\printq\other`, 1, `C:\ProgramData\printq is a link`)
	till.check(os.Remove(till.DriveC("ProgramData/printq")))
	till.want(join+` --data C:\users`, 2, "new or empty folder")
	till.want(upgrade, 2, "needs a code")

	till.want(join+" --device-net 127.0.0.1", 0, "It is connected")
	labels := press.Socket(t, "labels", "?status=zpl&count=on", emulator.ZebraZT410, false).WithLabels()
	labels.URI = siteagent.AtSite(labels.URI, "shop")
	labels.Make(ctx, c)
	prints := func(program []byte) {
		t.Helper()
		if !bytes.Equal(till.read(installed), program) {
			t.Fatal("the wrong program is installed")
		}
		till.awaitStatus("connected")
		labels.Submit(ctx, c, 2)
		if press.Reckon(ctx, c, []*press.Press{labels}); labels.Doubts > 0 {
			t.Fatal("a job was in doubt")
		}
	}
	prints(first)

	// A mistake in the settings reaches the status and the log. Notepad may add a byte order mark and carriage returns.
	saved := "\ufeff" + strings.ReplaceAll(string(till.read(settings)), "\n", "\r\n")
	till.want(restart[0], 0, "")
	till.awaitStatus("stopped\r\n")
	till.awaitStop() // Wine's net stop does not wait
	till.want(look[1], 0, "the service is stopping")
	till.want(look[1], 0, "the service has stopped")
	till.check(os.WriteFile(settings, []byte(saved+"proxi = 'a'"), 0o600))
	till.enter(restart[1])
	till.awaitStatus("stopped: ")
	for _, command := range look {
		till.want(command, 0, `unknown key "proxi"`)
	}
	till.awaitStop()
	till.check(os.WriteFile(settings, []byte(saved), 0o600))
	till.want(restart[1], 0, "")
	prints(first)

	second := till.download("2")
	till.want(revoked, 4, "code")
	till.want(upgrade+" --address 127.0.0.1:1 --timeout 100ms", 1, "the previous agent is running again")
	prints(first)
	labels.Submit(ctx, c, 30) // the upgrade finds the printer busy
	till.want(upgrade, 0, "and is connected")
	prints(second)
	till.want(`"C:\Program Files\printq\printq.exe" site join`, 0, "and is connected")
	till.Reboot()
	prints(second)

	remove := till.manual("Remove from Windows")
	till.want(remove[0], 0, "")
	till.awaitStop()
	for _, command := range remove[1:] {
		till.want(command, 0, "")
	}
	for _, folder := range []string{"ProgramData", "Program Files"} {
		if _, err := os.Stat(till.DriveC(folder, "printq")); err == nil {
			t.Errorf("printq is still in %s", folder)
		}
	}
	till.want(`reg query HKLM\System\CurrentControlSet\Services\printq-site`, 1, "")
}
