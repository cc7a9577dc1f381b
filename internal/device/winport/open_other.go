//go:build !windows

package winport

import "errors"

func open(string, Options) (*Conn, error) { return nil, errors.ErrUnsupported }
