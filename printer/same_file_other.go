//go:build !unix

package printer

import "os"

// samePort is false where there are no device nodes.
func samePort(_, _ os.FileInfo) bool { return false }
