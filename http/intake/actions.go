package intake

import "printq/queue/queuepb"

// This file makes the commands of actions that need only a job or a printer, and a cause. The JSON API and IPP share them.

// Cancel ends a job.
func Cancel(job uint64, c *queuepb.Cause) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Cancel{Cancel: &queuepb.Cancel{Job: job, Cause: c}}}
}

// Hold keeps a job from printing until it is released.
func Hold(job uint64, c *queuepb.Cause) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Hold{Hold: &queuepb.Hold{Job: job, Cause: c}}}
}

// Release lets a held job print.
func Release(job uint64, c *queuepb.Cause) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_Release{Release: &queuepb.Release{Job: job, Cause: c}}}
}

// Pause lets a printer start no more jobs.
func Pause(printer string, c *queuepb.Cause) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_PausePrinter{PausePrinter: &queuepb.PausePrinter{Name: printer, Cause: c}}}
}

// Resume lets a paused printer start jobs again.
func Resume(printer string, c *queuepb.Cause) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_ResumePrinter{ResumePrinter: &queuepb.ResumePrinter{Name: printer, Cause: c}}}
}

// Accept lets a printer take new jobs.
func Accept(printer string, c *queuepb.Cause) *queuepb.Command { return setAccepting(printer, true, c) }

// Reject makes a printer refuse new jobs. Those in its queue still print.
func Reject(printer string, c *queuepb.Cause) *queuepb.Command {
	return setAccepting(printer, false, c)
}

func setAccepting(printer string, accepting bool, c *queuepb.Cause) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_SetAccepting{
		SetAccepting: &queuepb.SetAccepting{Printer: printer, Accepting: accepting, Cause: c},
	}}
}

// SetDefault makes a printer that of clients that name none.
func SetDefault(printer string, c *queuepb.Cause) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_SetDefault{SetDefault: &queuepb.SetDefault{Printer: printer, Cause: c}}}
}

// Adopt accepts the devices of a printer that were replaced or belonged to another cluster.
func Adopt(printer string, c *queuepb.Cause) *queuepb.Command {
	return &queuepb.Command{Body: &queuepb.Command_AdoptPrinter{AdoptPrinter: &queuepb.AdoptPrinter{Name: printer, Cause: c}}}
}
