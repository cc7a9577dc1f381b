//go:build !windows

package winport

import "errors"

func open(string, Options) (*Conn, error) { return nil, errors.ErrUnsupported }

// List works only on Windows.
func List() ([]Port, error) { return nil, errors.ErrUnsupported }
