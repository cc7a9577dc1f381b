package access_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"printq/http/access/directory"
)

// The alarm follows the directory, though nobody signs in.
func TestDirectoryAlarm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		go w.gate.WatchDirectory(t.Context())
		for _, step := range []struct {
			hangs  bool
			err    error
			remedy string
		}{
			{false, nil, ""},
			{true, nil, "the network"},
			{false, nil, ""},
			{false, directory.ErrMisconfigured, "--ldap-password-file"},
			{false, directory.ErrUntrusted, "--ldap-ca"},
			{false, nil, ""},
		} {
			w.directory.change(func() { w.directory.hangs, w.directory.err = step.hangs, step.err })
			time.Sleep(time.Minute)
			if got := strings.Join(w.gate.Alarms(), ""); !strings.Contains(got, step.remedy) || (got == "") != (step.remedy == "") {
				t.Errorf("%+v: the alarm is %q", step, got)
			}
		}
	})
}
