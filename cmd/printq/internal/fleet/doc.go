// Package fleet reads and writes lists of printers, and works out how a cluster differs from one.
//
// A [List] is read from CSV, which may come from Windows, or from the configuration of CUPS.
// Reading never stops at a bad row: the list collects a [Remark] for
// each. Values stay text, and the server checks them. The package reads files, but sends no requests.
package fleet
