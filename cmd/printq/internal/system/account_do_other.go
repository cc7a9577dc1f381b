//go:build !linux

package system

import (
	"fmt"
	"os"
)

// Do calls f if this process runs as the account. Only on Linux can it become the account.
func (a Account) Do(f func() error) error {
	if os.Geteuid() != a.uid {
		return fmt.Errorf("on this system, run the command as user %s", a.name)
	}
	return f()
}
