// Package scale tests a cluster with large documents, many jobs and many printers. With PRINTQ_LONG=1 it also measures
// rates and memory.
package scale
