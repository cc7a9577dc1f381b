// Package socket tests socket: and file: devices against emulated printers. Most tests call the device as the driver
// does, without a cluster.
package socket
