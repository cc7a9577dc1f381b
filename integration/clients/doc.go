// Package clients tests a cluster with the protocols and programs that people print with: IPP, LPD, raw TCP, DNS-SD and
// CUPS.
package clients
