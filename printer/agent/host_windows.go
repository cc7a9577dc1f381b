package agent

import (
	"crypto/rand"
	"sync"

	"golang.org/x/sys/windows"
)

// eraseOnClose makes Windows delete a file when its last handle is closed, even if this process is killed. A virus scanner that has
// the file open cannot prevent that, whereas it can make os.Remove fail.
const eraseOnClose = windows.O_FILE_FLAG_DELETE_ON_CLOSE

// hostBoot treats each start of the program as a restart of the host, which can only add doubts. The boot counter and the boot time of
// Windows can both repeat after a power cut.
var hostBoot = sync.OnceValue(rand.Text)
