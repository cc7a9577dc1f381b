// Package devices tests a cluster with its devices: IPP printers, the models that the manual names, their passwords, and
// addresses that must be refused.
package devices
