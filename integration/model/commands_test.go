package model

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"printq/queue"
	"printq/queue/queuepb"
)

type commands = []*queuepb.Command

// A layout is one printer with the trays that are its devices and its in-doubt policy. A tray may appear more than
// once.
type layout struct {
	name    string
	trays   []int
	aliasOf string
	inDoubt string
	class   queue.Class
}

// setup returns the commands that create the printers.
func (m *model) setup() (list commands) {
	if m.site {
		list = enroll(0)
	}
	device := 0
	for _, p := range m.printers {
		s := &queuepb.PrinterSettings{InDoubt: p.inDoubt, AliasOf: p.aliasOf}
		for _, t := range p.trays {
			device++
			scheme := "tray"
			if slices.Contains(m.heads, t) {
				scheme = "head"
			}
			uri := fmt.Sprintf("%s:/%d", scheme, device)
			if m.atSite(device) {
				uri = "file:/1?site=" + siteName
			}
			s.Devices = append(s.Devices, uri)
		}
		list = append(list, &queuepb.Command{Body: &queuepb.Command_SetPrinter{SetPrinter: &queuepb.SetPrinter{Name: p.name, Settings: s}}})
	}
	return list
}

func submit(units, copies uint32) *queuepb.Command { return submitTo("p", units, copies) }

func submitTo(printer string, units, copies uint32) *queuepb.Command {
	sum := sha256.Sum256([]byte{0})
	return &queuepb.Command{Payload: 1, Body: &queuepb.Command_Submit{Submit: &queuepb.Submit{
		Printer: printer, Bytes: 1, Sha256: sum[:], Format: "text/plain", Units: units, Copies: copies, Pages: units,
	}}}
}

// pdf submits a document whose pages are counted before it is printed.
func pdf(pages, copies uint32) *queuepb.Command {
	c := submit(1, copies)
	c.GetSubmit().Format, c.GetSubmit().Pages = "application/pdf", pages
	return c
}

// uncounted hides the pages of a PDF of two until a driver counts them.
func uncounted(c *queuepb.Command) *queuepb.Command {
	c.GetSubmit().Pages = 0
	return c
}

// stapled submits a job of an edition that knows sets. Whole-job devices staple by default, so each copy is a job there.
func stapled(units, copies uint32) *queuepb.Command {
	c := submit(units, copies)
	c.GetSubmit().Intake = &queuepb.Intake{Edition: 2}
	return c
}

func cancel(job uint64) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: job}}}
}

func hold(job uint64) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: job}}}
}

func release(job uint64) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Release{Release: &queuepb.Release{Job: job}}}
}

func stepAside(job uint64) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_StepAside{StepAside: &queuepb.StepAside{Job: job}}}
}

func held(submit *queuepb.Command) *queuepb.Command {
	submit.GetSubmit().Hold = true
	return submit
}

func keyed(c *queuepb.Command) *queuepb.Command {
	c.Key = "k"
	return c
}

func reprint(job uint64) *queuepb.Command { return reprintFrom(job, 0) }

func reprintFrom(job uint64, page uint32) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Reprint{Reprint: &queuepb.Reprint{Job: job, From: page}}}
}

func move(job uint64, printer string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Move{Move: &queuepb.Move{Job: job, Printer: printer}}}
}

// force starts over, so that the new device prints while the old one may still do so.
func force(job uint64, printer string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Move{Move: &queuepb.Move{Job: job, Printer: printer, Force: true, StartOver: true}}}
}

func pause(printer string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: printer}}}
}

func unpause(printer string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_ResumePrinter{ResumePrinter: &queuepb.ResumePrinter{Name: printer}}}
}

func adopt(printer string) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_AdoptPrinter{AdoptPrinter: &queuepb.AdoptPrinter{Name: printer}}}
}

func resolveFrom(job uint64, unit uint32) *queuepb.Command {
	return resolve(&queuepb.Resolve{Job: job, Answer: &queuepb.Resolve_ReprintFrom{ReprintFrom: unit}})
}

func resolvePrinted(job uint64, units uint32) *queuepb.Command {
	return resolve(&queuepb.Resolve{Job: job, Answer: &queuepb.Resolve_Printed{Printed: units}})
}

func resolveDone(job uint64) *queuepb.Command {
	return resolve(&queuepb.Resolve{Job: job, Answer: &queuepb.Resolve_Done{Done: true}})
}

func resolve(r *queuepb.Resolve) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: r}}
}
