// Package announce tests that print dialogs find the printers that a cluster advertises.
package announce
