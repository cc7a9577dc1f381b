package printers

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"time"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/printer/check"
	"printq/printer/device"
)

// A checkReport is the result of printer check.
type checkReport struct {
	check.Verdict
	// Device is the URI that was checked. If the verdict recommends another one, Command sets it.
	Device   string `json:"device,omitempty"`
	Proposed string `json:"proposed,omitempty"`
	Command  string `json:"command,omitempty"`
	// Advice recommends count=on for a receipt printer whose counter the check has not tested.
	Advice string `json:"advice,omitempty"`
	// Record is the path of the saved record.
	Record string `json:"record,omitempty"`
}

// createRecord makes a new file. Without a path it chooses a name.
func createRecord(path string) (f *os.File, err error) {
	create := func(path string) (*os.File, error) {
		return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	}
	if path != "" {
		f, err = create(path)
	} else {
		stem := "printer-check-" + time.Now().Format("20060102-150405")
		f, err = create(stem + ".json")
		for n := 2; errors.Is(err, fs.ErrExist) && n < 100; n++ {
			f, err = create(fmt.Sprintf("%s-%d.json", stem, n))
		}
	}
	if err != nil {
		return nil, fmt.Errorf("make a file for the record: %w: name a new one with --record", err)
	}
	return f, nil
}

// reportCheck saves the record and prints the verdict, also if the record cannot be saved.
func reportCheck(a *cli.App, p *api.Printer, state api.Check, file *os.File) error {
	report := checkReport{Device: state.Device, Proposed: state.Proposed}
	saveErr := saveRecord(file, state.Record)
	if saveErr == nil {
		report.Record = file.Name()
	}
	if err := json.Unmarshal(state.Verdict, &report.Verdict); err != nil {
		return errors.Join(saveErr, fmt.Errorf("read the verdict: %w", err))
	}
	report.recommend(p)
	fmt.Fprintln(a.Stderr)
	return errors.Join(saveErr, cli.PrintOne(a, report, report.write))
}

// recommend adds the commands that the verdict leads to.
func (r *checkReport) recommend(p *api.Printer) {
	if r.Proposed != r.Device {
		r.Command = editCommand(p, r.Device, r.Proposed)
	}
	// The check does not ask a printer of unknown make for its counter, because it might print the query.
	if !slices.ContainsFunc(r.Findings, func(f check.Finding) bool { return f.Topic == "counter" }) {
		r.Advice = cutCountAdvice(p, r.Device, r.Proposed, r.Promise)
	}
}

// saveRecord writes a record in the layout of its files. That of a newer program is written as it came.
func saveRecord(file *os.File, raw []byte) error {
	record, err := check.Read(bytes.NewReader(raw))
	if err == nil {
		err = record.Write(file)
	} else {
		_, err = file.Write(raw)
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("save the record: %w", err)
	}
	return nil
}

// editCommand returns the command that replaces one device. It names all, because --device replaces the whole list.
func editCommand(p *api.Printer, old, proposed string) string {
	command := "printq printer edit " + cli.ShellWord(p.Name)
	if i := slices.IndexFunc(p.Status, func(d api.Device) bool { return d.EffectiveURI == old }); i >= 0 {
		old = p.Status[i].URI
	}
	devices := p.Devices
	if !slices.Contains(devices, old) {
		devices = []string{old}
	}
	for _, uri := range devices {
		if uri == old {
			uri = proposed
		}
		command += " --device " + cli.ShellWord(uri)
	}
	return command
}

func replayCheck(a *cli.App, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	record, err := check.Read(f)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	report := checkReport{Verdict: check.Judge(record)}
	report.Proposed = report.URI(record.URI())
	return cli.PrintOne(a, report, report.write)
}

func (r checkReport) write(w io.Writer) {
	for _, f := range r.Findings {
		cli.Fact(w, f.Topic, f.Result+": "+f.Text)
	}
	if r.Promise == "" { // the record shows too little
		cli.Fact(w, "verdict", r.Sentence)
	} else {
		if r.Promise == device.PromiseExact.Keyword() { // a check finds this only at a site
			r.Sentence = device.ExactAtAgent
		}
		cli.Fact(w, "promise", r.Sentence)
		if r.Proposed == r.Device && r.Advice == "" {
			r.Proposed += " (nothing to change)"
		}
		cli.Fact(w, "device", r.Proposed)
		cli.Fact(w, "to use it", r.Command)
		cli.Fact(w, "advice", r.Advice)
	}
	cli.Fact(w, "record", r.Record)
}
