//go:build !unix

package render

import "io"

func pollable(in io.Reader) io.Reader { return in }
