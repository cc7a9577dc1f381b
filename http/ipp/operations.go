package ipp

import (
	"context"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
)

// An operation carries out one request. The printer or job that the target names may not exist.
type operation func(ctx context.Context, q *request, t target) (*response, error)

// supportedOperations returns the table of operations. operations-supported lists exactly these.
func (h *Handler) supportedOperations() map[goipp.Op]operation {
	return map[goipp.Op]operation{
		// Printing (RFC 8011 §4.2, §4.3).
		goipp.OpPrintJob:     h.printJob,
		goipp.OpPrintURI:     h.fetchDocument(h.printJob),
		goipp.OpValidateJob:  h.validateJob,
		goipp.OpCreateJob:    h.createJob,
		goipp.OpSendDocument: h.sendDocument,
		goipp.OpSendURI:      h.fetchDocument(h.sendDocument),
		goipp.OpCloseJob:     h.closeJob,

		// Jobs (RFC 8011 §4.3, RFC 3380, RFC 3998, PWG 5100.11).
		goipp.OpGetJobs:           h.getJobs,
		goipp.OpGetJobAttributes:  h.getJobAttributes,
		goipp.OpSetJobAttributes:  h.setJobAttributes,
		goipp.OpHoldJob:           h.holdJob,
		goipp.OpReleaseJob:        h.jobOperation(intake.Release),
		goipp.OpSuspendCurrentJob: h.suspendCurrentJob,
		goipp.OpResumeJob:         h.resumeJob,
		goipp.OpPromoteJob:        h.jobOperation(reorderCommand(0)),
		goipp.OpScheduleJobAfter:  h.scheduleJobAfter,
		goipp.OpCancelJob:         h.cancelJob,
		goipp.OpCancelCurrentJob:  h.cancelCurrentJob,
		goipp.OpCancelJobs:        h.cancelJobs,
		goipp.OpCancelMyJobs:      h.cancelMyJobs,
		// Ended jobs stay in the record of what was printed until their retention is over, so Purge-Jobs only cancels.
		goipp.OpPurgeJobs: h.cancelJobs,
		// An ended job never starts again: it is copied to a new job.
		goipp.OpRestartJob:   h.reprintJob,
		goipp.OpReprocessJob: h.reprintJob,
		goipp.OpResubmitJob:  h.resubmitJob,

		// Documents of a job (PWG 5100.5).
		goipp.OpGetDocuments:          h.getDocuments,
		goipp.OpGetDocumentAttributes: h.getDocumentAttributes,
		goipp.OpSetDocumentAttributes: h.setDocumentAttributes,
		goipp.OpCancelDocument:        h.cancelDocument,

		// Printers (RFC 8011 §4.2, RFC 3380, RFC 3998, PWG 5100.13).
		goipp.OpGetPrinterAttributes:      h.getPrinterAttributes,
		goipp.OpSetPrinterAttributes:      h.setPrinterAttributes,
		goipp.OpGetPrinterSupportedValues: h.getPrinterSupportedValues,
		goipp.OpIdentifyPrinter:           h.identifyPrinter,
		// A paused printer finishes the job that it is printing.
		goipp.OpPausePrinter:                h.printerOperation(intake.Pause),
		goipp.OpPausePrinterAfterCurrentJob: h.printerOperation(intake.Pause),
		goipp.OpResumePrinter:               h.printerOperation(intake.Resume),
		goipp.OpEnablePrinter:               h.printerOperation(intake.Accept),
		goipp.OpDisablePrinter:              h.printerOperation(intake.Reject),
		goipp.OpHoldNewJobs:                 h.printerOperation(holdNewCommand(true)),
		goipp.OpReleaseHeldNewJobs:          h.printerOperation(holdNewCommand(false)),
		goipp.OpShutdownPrinter:             h.printerOperation(intake.Reject, intake.Pause),
		goipp.OpStartupPrinter:              h.printerOperation(intake.Resume, intake.Accept),
		goipp.OpRestartPrinter:              h.printerOperation(intake.Resume, intake.Accept),

		// Subscriptions and their events (RFC 3995, RFC 3996).
		goipp.OpCreatePrinterSubscriptions: h.createPrinterSubscriptions,
		goipp.OpCreateJobSubscriptions:     h.createJobSubscriptions,
		goipp.OpGetSubscriptions:           h.getSubscriptions,
		goipp.OpGetSubscriptionAttributes:  h.getSubscriptionAttributes,
		goipp.OpRenewSubscription:          h.renewSubscription,
		goipp.OpCancelSubscription:         h.cancelSubscription,
		goipp.OpGetNotifications:           h.getNotifications,

		// CUPS.
		goipp.OpCupsGetDefault:  h.cupsGetDefault,
		goipp.OpCupsSetDefault:  h.printerOperation(intake.SetDefault),
		goipp.OpCupsGetPrinters: h.cupsGetPrinters,
		goipp.OpCupsGetClasses:  h.cupsGetClasses,
		goipp.OpCupsAcceptJobs:  h.printerOperation(intake.Accept),
		goipp.OpCupsRejectJobs:  h.printerOperation(intake.Reject),
		goipp.OpCupsMoveJob:     h.cupsMoveJob,
		goipp.OpCupsGetDocument: h.cupsGetDocument,
	}
}
