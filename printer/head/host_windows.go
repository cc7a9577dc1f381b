package head

import (
	"fmt"
	"unsafe"

	"golang.org/x/sys/windows"
)

// eraseOnClose makes Windows delete a file when its last handle is closed, even if this process is killed. A virus scanner that has
// the file open cannot prevent that, whereas it can make os.Remove fail.
const eraseOnClose = windows.O_FILE_FLAG_DELETE_ON_CLOSE

// hostBoot returns a text that changes when this host restarts, or "" after an error. It has two parts because either may repeat:
// the boot counter on a write-protected disk, and the boot time on a computer whose clock has no battery.
func hostBoot() string {
	const bootIDAddress = 0x7ffe02c4 // KUSER_SHARED_DATA.BootId of ntddk.h, which is mapped into every process
	var counter [4]byte
	if windows.ReadProcessMemory(windows.CurrentProcess(), bootIDAddress, &counter[0], uintptr(len(counter)), nil) != nil {
		return ""
	}
	var times [6]int64 // SYSTEM_TIMEOFDAY_INFORMATION, which begins with the boot time
	if windows.NtQuerySystemInformation(windows.SystemTimeOfDayInformation, unsafe.Pointer(&times), uint32(unsafe.Sizeof(times)), nil) != nil {
		return ""
	}
	return fmt.Sprintf("%x-%x", counter, times[0])
}
