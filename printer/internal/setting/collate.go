package setting

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"strings"

	"printq/printer/device"
	"printq/printer/document"
	"printq/printer/language"
	"printq/printer/render/raster"
	"printq/printer/ticket"
)

// This file is for the copies that printers do not make. They stream raster and their own languages and keep no page, so
// most print such a document once, whatever their copies-supported says.

// NeedsCollation reports whether the driver has to make the copies of a format. Except for rasters, they simply follow each other.
func NeedsCollation(format string) bool {
	switch format = document.Canonical(format); format {
	case document.PCL, document.PCLXL, document.OctetStream:
		return true
	}
	return language.Of(format).Roll() || IsRaster(format)
}

// IsRaster reports whether a format is PWG raster or Apple raster.
func IsRaster(format string) bool {
	format = document.Canonical(format)
	return format == document.PWG || format == document.URF
}

// CollateRaster joins the units of a job after from, up to to, into one document. Both count over all copies. next returns the
// units in order, each as a document of its own. In a two-sided job, blank pages let each copy begin on a new sheet.
func CollateRaster(ctx context.Context, j device.Job, from, to int, next func(context.Context) (device.Piece, error)) io.Reader {
	perUnit, twoSided := max(j.PagesPerUnit(), 1), strings.HasPrefix(j.Options[ticket.Sides], "two-sided")
	needsBack := func(unit int) bool {
		return twoSided && unit < to && unit%j.Units == 0 && min(j.Units, unit-from)*perUnit%2 == 1
	}
	head := []byte(raster.PWGSync)
	if document.Canonical(j.Format) == document.URF {
		pages := (to - from) * perUnit
		for unit := (from/j.Units + 1) * j.Units; unit < to; unit += j.Units {
			if needsBack(unit) {
				pages++
			}
		}
		head = binary.BigEndian.AppendUint32([]byte(raster.AppleSync), uint32(pages))
	}
	unit := from
	return io.MultiReader(bytes.NewReader(head), device.Join(ctx, to-from, func(ctx context.Context) (device.Piece, error) {
		piece, err := next(ctx)
		if unit++; err == nil && needsBack(unit) {
			piece.Body, err = withBlank(piece.Body)
		}
		if err != nil {
			return piece, err
		}
		if _, err := io.ReadFull(piece.Body, make([]byte, len(head))); err != nil {
			return piece, fmt.Errorf("read the file header of a raster page: %w", err)
		}
		return device.Piece{Size: -1, Body: piece.Body}, nil
	}))
}

// withBlank appends a blank page to a document. It has the size and the settings of the first page.
func withBlank(unit io.Reader) (io.Reader, error) {
	buffered := bufio.NewReader(unit)
	head, err := buffered.Peek(len(raster.PWGSync) + binary.Size(raster.PWGHeader{})) // Apple's headers are shorter
	if err != nil && err != io.EOF {
		return nil, err
	}
	var blank []byte
	pages, err := raster.NewReader(bytes.NewReader(head), 0)
	if err == nil {
		blank, err = pages.Blank()
	}
	if err != nil {
		return nil, fmt.Errorf("%w: add a blank back between two copies: %w", device.ErrFormat, err)
	}
	return io.MultiReader(buffered, bytes.NewReader(blank)), nil
}
