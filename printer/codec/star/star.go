// Package star has the commands of Star's receipt printers. It reads their answers, and finds the commands in a document.
//
// The sources are Star's command specifications for Graphic Mode, Line Mode and StarPRNT. Line Mode and StarPRNT share most commands.
// Raster mode is a part of Line Mode, and is all that the TSP100 to TSP100III can print.
package star

import (
	"bytes"
	"regexp"
	"slices"
)

const (
	// AskStatus is ESC ACK SOH. It is answered on arrival, even while the printer has stopped.
	AskStatus = "\x1b\x06\x01"
	// AskInOrder is answered once the printer has read everything before it as commands.
	AskInOrder = endCounter + "\x00\x00\x00"
	// AskVersion is ESC # *. The answer repeats those bytes, and names the model and its firmware. Graphic Mode does not list it.
	AskVersion = "\x1b#*\n\x00"
	// EndDocument is ESC GS ETX 4. After ESC GS ETX 3 and an error, the printer discards all data up to this command.
	EndDocument = endCounter + "\x04\x00\x00"
	// AutomaticOn and AutomaticOff are ESC RS a. In between, the printer sends its status at each change.
	AutomaticOn, AutomaticOff = "\x1b\x1ea\x01", "\x1b\x1ea\x00"
	// Reset and Cut are for Line Mode and StarPRNT. Cut first feeds the paper to the cutter.
	Reset, Cut = "\x1b@", "\x1bd3"

	// RasterFlush prints the rows that the printer still has, and RasterDiscard drops them. Both leave raster mode, and
	// may also be sent outside of it.
	RasterFlush, RasterDiscard = enterRaster + quitRaster, enterRaster + "\x1b*rC" + quitRaster
	// RasterCut feeds and cuts. It has a white row, because the printer does not cut if its image buffer is empty.
	RasterCut = beginRoll + "\x1b*rE13\x00" + "b\x01\x00\x00" + quitRaster

	endCounter              = "\x1b\x1d\x03" // ESC GS ETX
	enterRaster, quitRaster = "\x1b*rA", "\x1b*rB"
	beginRoll               = enterRaster + "\x1b*rP0\x00" // pages have no fixed length
)

// AskProcessed returns the query that is answered, with the same ID of two bytes, once everything before it is printed.
func AskProcessed(id string) string { return endCounter + "\x01" + id }

// pulse matches ESC @, ESC BEL and BEL anywhere. EM, SUB and FS count only at either end, because SUB also replaces unknown characters.
var pulse = regexp.MustCompile(`^(?:\x1b@)?([\x19\x1a\x1c])|\x1b@|(\x1b\a(?s:..)|\a)|([\a\x19\x1a\x1c]+)(\s*)$`)

// CutPulses separates the commands for the cash drawers from a text, and drops resets. All models obey those commands outside
// of raster mode (Graphic Mode Command Specifications, "External Device Drive").
func CutPulses(document []byte) (text, pulses []byte) {
	for _, m := range pulse.FindAllSubmatch(document, -1) {
		pulses = append(pulses, slices.Concat(m[1:4]...)...)
	}
	return pulse.ReplaceAll(document, []byte("$4")), pulses
}

// WithoutCut changes a result of [Scanner.Finish] so that the receipt stays on the roll.
func WithoutCut(rest []byte) []byte {
	rest = bytes.TrimSuffix(bytes.TrimSuffix(rest, []byte("\n"+Cut)), []byte(RasterCut))
	if fill, ok := bytes.CutSuffix(rest, []byte(quitRaster)); ok { // it may cut unless the image buffer is empty
		return append(fill, RasterDiscard...)
	}
	return rest
}

// Raster returns the commands that print a bitmap in raster mode, without a cut. Each row has rowSize bytes, and a set bit is black.
func Raster(bits []byte, rowSize int) []byte {
	data := []byte(beginRoll + "\x1b*rE1\x00")
	for row := range slices.Chunk(bits, rowSize) {
		data = append(append(data, 'b', byte(rowSize), byte(rowSize>>8)), row...)
	}
	return append(data, quitRaster...)
}

// Bands is like Raster, for StarPRNT.
func Bands(bits []byte, rowSize int) (data []byte) {
	for band := range slices.Chunk(bits, 255*rowSize) {
		data = append(append(data, 0x1b, 0x1d, 'S', 1, byte(rowSize), byte(rowSize>>8), byte(len(band)/rowSize), 0, 0), band...)
	}
	return data
}
