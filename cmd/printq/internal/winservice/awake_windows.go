package winservice

import (
	"fmt"
	"unsafe"

	"golang.org/x/sys/windows"
)

// A reasonContext is a REASON_CONTEXT of minwinbase.h with a simple string.
type reasonContext struct {
	version, flags uint32
	text           *uint16
	_              [2]uint64 // the rest of the union
}

// keepAwake keeps Windows from sleeping for lack of user activity, until the handle is closed or the process exits. A service's
// work does not count as activity (Microsoft, "System Sleep Criteria"). powercfg /requests shows the reason.
func keepAwake(reason string) (windows.Handle, error) {
	const simpleString, systemRequired = 1, 1 // POWER_REQUEST_CONTEXT_SIMPLE_STRING and PowerRequestSystemRequired
	kernel := windows.NewLazySystemDLL("kernel32.dll")
	why := &reasonContext{flags: simpleString, text: windows.StringToUTF16Ptr(reason)}
	request, _, err := kernel.NewProc("PowerCreateRequest").Call(uintptr(unsafe.Pointer(why)))
	if windows.Handle(request) == windows.InvalidHandle {
		return 0, fmt.Errorf("create a power request: %w", err)
	}
	if ok, _, err := kernel.NewProc("PowerSetRequest").Call(request, systemRequired); ok == 0 {
		_ = windows.CloseHandle(windows.Handle(request)) // the handle is valid
		return 0, fmt.Errorf("set a power request: %w", err)
	}
	return windows.Handle(request), nil
}
