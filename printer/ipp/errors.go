package ipp

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
	"printq/printer/device"
)

// A statusError is a response whose status code is not successful. The printer has not carried out the request.
type statusError struct {
	Op      goipp.Op
	Status  goipp.Status
	Message string // the printer's status-message
}

func (e *statusError) Error() string {
	if e.Message == "" {
		return fmt.Sprintf("%v: the printer answers %v", e.Op, e.Status)
	}
	return fmt.Sprintf("%v: the printer answers %v: %s", e.Op, e.Status, e.Message)
}

// Is maps the status codes of RFC 8011 appendix B to the errors of package device.
func (e *statusError) Is(target error) bool {
	switch e.Status {
	case goipp.StatusErrorBusy:
		return target == device.ErrUsed || target == device.ErrUnreachable
	case goipp.StatusErrorServiceUnavailable, goipp.StatusErrorTemporary, goipp.StatusErrorNotAcceptingJobs,
		goipp.StatusErrorDevice, goipp.StatusErrorTooManyJobs, goipp.StatusErrorPrinterIsDeactivated:
		return target == device.ErrUnreachable
	case goipp.StatusErrorDocumentFormatNotSupported, goipp.StatusErrorDocumentFormatError,
		goipp.StatusErrorDocumentUnprintable:
		return target == device.ErrFormat || target == device.ErrRejected
	case goipp.StatusErrorRequestEntity:
		return target == device.ErrFormat
	}
	return false
}

// statusOf returns the status code of a statusError, or 0 for any other error.
func statusOf(err error) goipp.Status {
	if e, ok := errors.AsType[*statusError](err); ok {
		return e.Status
	}
	return 0
}

// isNoSuchJob reports whether the printer says that it does not know the job, or has forgotten it.
func isNoSuchJob(err error) bool {
	status := statusOf(err)
	return status == goipp.StatusErrorNotFound || status == goipp.StatusErrorGone
}

func checkStatus(op goipp.Op, m *goipp.Message) error {
	if m.Code < 0x0100 { // successful-*
		return nil
	}
	return &statusError{op, goipp.Status(m.Code), texts.Clip(group(m.Operation).text("status-message"), 255)}
}

var (
	errBadRequest = errors.New("HTTP 400 Bad Request")
	errNeedsTLS   = errors.New("the printer requires TLS")
)

// httpError explains an HTTP response that is not 200 OK and so carries no IPP.
func httpError(r *http.Response) error {
	switch r.StatusCode {
	case http.StatusServiceUnavailable, http.StatusTooManyRequests:
		return fmt.Errorf("%w: HTTP %s", device.ErrUnreachable, r.Status)
	case http.StatusUnauthorized, http.StatusForbidden:
		return fmt.Errorf("HTTP %s: the printer %w, and requires another user and password: write ipp://USER@HOST/…, and the password into the file of printq serve --device-secrets", r.Status, device.ErrSecret)
	case http.StatusUpgradeRequired:
		return fmt.Errorf("HTTP %s: %w: write ipps://", r.Status, errNeedsTLS)
	case http.StatusBadRequest:
		return fmt.Errorf("%w: is this a printer? Most printers have the path /ipp/print", errBadRequest)
	case http.StatusNotFound:
		return fmt.Errorf("HTTP %s: there is no printer at this path: most printers have /ipp/print", r.Status)
	}
	if r.StatusCode >= 500 {
		return fmt.Errorf("%w: HTTP %s", device.ErrUnclear, r.Status)
	}
	return fmt.Errorf("HTTP %s: is this a printer? Most printers have the path /ipp/print", r.Status)
}
