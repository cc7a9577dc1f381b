//go:build !linux

package reach

const halfOpen = false

func withholdAck(uintptr) {}
