package uri

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// This file finds the lasting names of USB printers on Linux. The number in /dev/usb/lpN depends on the order in which the
// kernel finds the printers, so packaging/udev/60-printq.rules makes two links beside each node:
//
//	by-id/NAME         unless the printer lacks a serial number
//	by-path/PORT/NAME  always
//
// NAME has the maker, the model and the serial number. If printers share a NAME, by-id/NAME leads to any one of them (see udev(7)).

// NumberedUSB matches the paths that the kernel gives to USB printers.
var NumberedUSB = regexp.MustCompile(`/dev/usb/lp\d+$`)

// LastingUSB returns the lasting name of the printer at a numbered path: by serial number if that is unique, and otherwise by port.
// It returns the path itself if there is no such name.
func LastingUSB(path string) string {
	dir := filepath.Dir(path)
	for _, byPort := range portLinks(dir) {
		if !sameFile(byPort, path) {
			continue
		}
		if byID := filepath.Join(dir, "by-id", filepath.Base(byPort)); sameFile(byID, path) && CheckUniqueUSB(byID) == nil {
			return byID
		}
		return byPort
	}
	return path
}

// CheckUniqueUSB returns an error if a path names a printer by a serial number that several connected printers have.
func CheckUniqueUSB(path string) error {
	dir, isByID := strings.CutSuffix(filepath.Dir(path), "/usb/by-id")
	if !isByID {
		return nil
	}
	var twins []string
	for _, link := range portLinks(dir + "/usb") {
		if filepath.Base(link) == filepath.Base(path) {
			twins = append(twins, link)
		}
	}
	if len(twins) > 1 {
		return fmt.Errorf("several printers have this serial number, so change the address to the printer's USB port: %s", strings.Join(twins, " or "))
	}
	return nil
}

func portLinks(dir string) []string {
	links, _ := filepath.Glob(filepath.Join(dir, "by-path/*/*")) // a malformed pattern is no folder of udev
	return links
}

func sameFile(a, b string) bool {
	first, errFirst := os.Stat(a)
	second, errSecond := os.Stat(b)
	return errFirst == nil && errSecond == nil && os.SameFile(first, second)
}
