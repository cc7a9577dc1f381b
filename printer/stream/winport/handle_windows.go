package winport

import (
	"errors"
	"fmt"
	"runtime"

	"golang.org/x/sys/windows"
)

// A handle is a Driver that uses overlapped I/O. An os.File would not do: on Windows, its reads and writes share a lock, so
// waiting for an answer would block the question.
type handle struct {
	port   windows.Handle
	serial bool
}

// openHandle opens a device, and never creates a file. It asks for no sharing, but the driver decides whether others can open the
// device, too (Microsoft, "Specifying Exclusive Access to Device Objects").
func openHandle(path string) (*handle, error) {
	name, err := windows.UTF16PtrFromString(path)
	if err != nil {
		return nil, err
	}
	port, err := windows.CreateFile(name, windows.GENERIC_READ|windows.GENERIC_WRITE, 0, nil, windows.OPEN_EXISTING, windows.FILE_FLAG_OVERLAPPED, 0)
	switch err {
	case nil:
		return &handle{port: port}, nil
	case windows.ERROR_SHARING_VIOLATION, windows.ERROR_BUSY:
		return nil, errBusy
	case windows.ERROR_ACCESS_DENIED: // the usual error for a COM port that is open
		return nil, fmt.Errorf("%w, or Windows denies the agent access", errBusy)
	case windows.ERROR_FILE_NOT_FOUND, windows.ERROR_PATH_NOT_FOUND:
		return nil, errUnplugged
	}
	return nil, lost(err)
}

func (h *handle) Read(p []byte) (int, error) {
	n, err := h.transfer(windows.ReadFile, p)
	if errors.Is(err, windows.ERROR_SEM_TIMEOUT) { // the printer has nothing to say
		err = nil
	}
	return n, err
}

func (h *handle) Write(p []byte) (int, error) { return h.transfer(windows.WriteFile, p) }

// transfer starts a read or write, and waits until it has completed.
func (h *handle) transfer(start func(windows.Handle, []byte, *uint32, *windows.Overlapped) error, p []byte) (int, error) {
	event, err := windows.CreateEvent(nil, 1, 0, nil)
	if err != nil {
		return 0, err
	}
	defer windows.CloseHandle(event)
	request := &windows.Overlapped{HEvent: event}
	var pinner runtime.Pinner // Windows uses both after start has returned
	defer pinner.Unpin()
	pinner.Pin(request)
	pinner.Pin(&p[0])

	runtime.LockOSThread() // Windows cancels a request if the thread that started it exits
	defer runtime.UnlockOSThread()
	var n uint32
	if err = start(h.port, p, &n, request); err == nil || errors.Is(err, windows.ERROR_IO_PENDING) {
		err = windows.GetOverlappedResult(h.port, request, &n, true) // only this count is reliable
	}
	return int(n), err
}

func (h *handle) Queued() (n int, stopped bool, err error) {
	const holds = 1<<0 | 1<<1 | 1<<3 // fCtsHold, fDsrHold and fXoffHold
	var status windows.ComStat
	if h.serial {
		err = windows.ClearCommError(h.port, new(uint32), &status)
	}
	return int(status.CBOutQue), status.Flags&holds != 0, err
}

func (h *handle) Cancel(discard bool) {
	_ = windows.CancelIoEx(h.port, nil) // it fails if nothing is pending
	if discard && h.serial {
		_ = windows.PurgeComm(h.port, windows.PURGE_TXABORT|windows.PURGE_TXCLEAR) // it fails if the port is gone
		_ = windows.EscapeCommFunction(h.port, windows.SETXON)                     // or a lost XON would stall a reserved port for good
	}
}

func (h *handle) Close() error { return windows.CloseHandle(h.port) }
