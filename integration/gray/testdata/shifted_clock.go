package main

import (
	"os"
	"path/filepath"
	"syscall"
)

// clockShift points to the seconds that are added to the wall clock: an int64 in the file "clock" beside the program.
var clockShift *byte

func shiftClock()

func init() {
	f, err := os.Open(filepath.Join(filepath.Dir(os.Args[0]), "clock"))
	if err != nil {
		panic(err)
	}
	defer f.Close()
	shared, err := syscall.Mmap(int(f.Fd()), 0, 8, syscall.PROT_READ, syscall.MAP_SHARED)
	if err != nil {
		panic(err)
	}
	clockShift = &shared[0]
	shiftClock()
}
