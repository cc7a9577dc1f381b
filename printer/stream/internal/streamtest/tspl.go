package streamtest

import (
	"strings"
)

// LongLabel is a label in TSPL with 42 lines.
var LongLabel = "CLS\r\n" + strings.Repeat("REM "+strings.Repeat("x", 200)+"\r\n", 40) + "PRINT 1\r\n"
