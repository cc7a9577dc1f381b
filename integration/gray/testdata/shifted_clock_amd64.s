#include "textflag.h"

// shiftClock makes the runtime call gettime in place of the vDSO's clock_gettime.
TEXT ·shiftClock(SB), NOSPLIT, $0-0
	LEAQ gettime<>(SB), AX
	MOVQ AX, runtime·vdsoClockgettimeSym(SB)
	RET

// gettime is called as a C function: DI is the clock, and SI points to the result.
TEXT gettime<>(SB), NOSPLIT|NOFRAME, $0-0
	MOVQ  $228, AX // clock_gettime
	SYSCALL
	TESTL DI, DI   // CLOCK_REALTIME
	JNE   done
	MOVQ  ·clockShift(SB), CX
	MOVQ  (CX), CX
	ADDQ  CX, (SI)

done:
	RET
