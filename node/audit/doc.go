// Package audit reads the lines of the audit log: their fields, the periods and words that people search for, and the stops of printers.
package audit
