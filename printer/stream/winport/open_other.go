//go:build !windows

package winport

import "errors"

func open(string, Options) (Driver, int, error) { return nil, 0, errors.ErrUnsupported }

// List works only on Windows.
func List() ([]Port, error) { return nil, errors.ErrUnsupported }
