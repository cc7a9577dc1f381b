package ipp

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/OpenPrinting/goipp"

	"printq/http/access"
	"printq/http/intake"
	"printq/node"
	"printq/queue"
)

// A failure is an error with the IPP status code that it is answered with.
type failure struct {
	status goipp.Status
	// For the status-message, which print dialogs show to people.
	message string
	// Attributes and values of the request that are not supported, for the response.
	unsupported goipp.Attributes
}

func (f *failure) Error() string { return f.message }

func fail(status goipp.Status, format string, args ...any) error {
	return &failure{status: status, message: fmt.Sprintf(format, args...)}
}

func badRequest(format string, args ...any) error {
	return fail(goipp.StatusErrorBadRequest, format, args...)
}

// unsupported returns the failure of a request that asks for attributes or values that are not supported.
func unsupported(attrs ...goipp.Attribute) error {
	var names []string
	for _, a := range attrs {
		names = append(names, a.Name)
	}
	message := "the printer does not support the requested " + strings.Join(names, ", ") + ": choose another setting"
	return &failure{goipp.StatusErrorAttributesOrValues, message, attrs}
}

// statuses maps the errors of the node to status codes. The first match counts. Clients repeat a request by themselves for
// some codes: only errors after which that is safe may have them.
var statuses = []struct {
	err    error
	status goipp.Status
}{
	{access.ErrSignIn, goipp.StatusErrorNotAuthenticated},
	{access.ErrForbidden, goipp.StatusErrorForbidden},
	{access.ErrDenied, goipp.StatusErrorNotAuthorized},
	{access.ErrUnavailable, goipp.StatusErrorServiceUnavailable},
	{node.ErrUnknown, goipp.StatusErrorInternal},
	{node.ErrNoQuorum, goipp.StatusErrorServiceUnavailable},
	{node.ErrStopping, goipp.StatusErrorServiceUnavailable},
	{node.ErrFull, goipp.StatusErrorBusy},
	{node.ErrOpenFiles, goipp.StatusErrorBusy},
	{node.ErrDiskFull, goipp.StatusErrorTemporary},
	{node.ErrTooLarge, goipp.StatusErrorRequestEntity},
	{node.ErrEmpty, goipp.StatusErrorBadRequest},
	{node.ErrFormat, goipp.StatusErrorDocumentFormatNotSupported},
	{node.ErrDamaged, goipp.StatusErrorInternal},
	{queue.ErrNoJob, goipp.StatusErrorNotFound},
	{queue.ErrNoPrinter, goipp.StatusErrorNotFound},
	{queue.ErrNotAccepting, goipp.StatusErrorNotAcceptingJobs},
	{queue.ErrBusy, goipp.StatusErrorBusy},
	{queue.ErrLimit, goipp.StatusErrorNotPossible},
	{queue.ErrNoSubscription, goipp.StatusErrorNotFound},
	{queue.ErrState, goipp.StatusErrorNotPossible},
	{queue.ErrVoid, goipp.StatusErrorNotPossible},
	{queue.ErrDocumentGone, goipp.StatusErrorNotPossible},
	{queue.ErrNoUpload, goipp.StatusErrorTemporary},
	{intake.ErrPIN, goipp.StatusErrorAttributesOrValues}, // after a bad request, a CUPS queue would send the job for ever
	{intake.ErrPageRanges, goipp.StatusErrorAttributesOrValues},
	{queue.ErrInvalid, goipp.StatusErrorBadRequest},
}

func errorResponse(err error) *response {
	if f, ok := errors.AsType[*failure](err); ok {
		return &response{status: f.status, message: err.Error(), unsupported: f.unsupported}
	}
	for _, s := range statuses {
		if errors.Is(err, s.err) {
			return &response{status: s.status, message: err.Error()}
		}
	}
	return &response{status: goipp.StatusErrorInternal, message: err.Error()}
}

// commitError turns the error of a wait that was given up into node.ErrUnknown: the command may still be committed.
func commitError(err error) error {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		return fmt.Errorf("%w: look at the printer's jobs before you print again: %w", node.ErrUnknown, err)
	}
	return err
}
