package head

import (
	"fmt"
	"io"
	"net/http"
	"os"

	"printq/printer/device"
)

// spool stores a unit's bytes in a file. The caller passes that to discard or setAside.
func (s *Server) spool(r *http.Request, u Unit) (*os.File, error) {
	f, err := os.CreateTemp(s.options.Dir, "unit-")
	if err != nil {
		return nil, &device.Trouble{Reason: "spool-area-full", Detail: err.Error()}
	}
	n, err := io.Copy(f, io.LimitReader(r.Body, u.Size+1))
	if err == nil && n != u.Size {
		err = fmt.Errorf("unit is %d bytes, not %d", n, u.Size)
	}
	if err != nil {
		discard(f)
		return nil, &device.Trouble{Reason: "connecting-to-device", Detail: err.Error()}
	}
	return f, nil
}

// setAside takes the file of a unit that has not printed, and that the driver may offer again. The caller holds mu.
func (s *Server) setAside(_ Unit, f *os.File) { discard(f) }

func discard(f *os.File) {
	if f != nil {
		_ = f.Close() // first: Windows cannot remove an open file
		_ = os.Remove(f.Name())
	}
}
