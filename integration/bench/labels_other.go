//go:build !unix

package main

import (
	"context"
	"errors"
	"io"
)

func compareLabels(context.Context, options, io.Writer, io.Writer) error {
	return errors.New("-labels needs CUPS, which does not run on this system")
}
