// Package document finds out what a document is: its format, its number of pages, and where each page begins.
//
// It looks at a document twice: when it arrives ([Read], [Counter]) and when it is printed ([Split]). Progress is
// counted in units, so both must find the same units, on every member and after every restart. That is why both use the
// same scanners, and why the number of units is stored with the job and given to Split.
//
// The rules have editions, and a job keeps the one under which it was accepted. Functions without an edition, such as
// [Sniff] and [NewCounter], follow edition 0 and must never change their results.
//
// A unit is the smallest piece that a device gets at once: a page if the format's pages can stand alone (text, PWG and
// Apple raster, PostScript that follows the structuring conventions), a label (ZPL), or else the whole document.
//
// A malformed document is not an error: it is one unit with an unknown number of pages, and is printed as it is. The
// number of pages is either right or 0, not known: a count that is too low would let a job look complete while its last
// pages are lost.
//
// Everything here streams. Memory does not grow with the document, except for a small bounded index of a PDF's pages.
package document
