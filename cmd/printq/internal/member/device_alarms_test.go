package member

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"printq/node"
	"printq/queue"
)

func TestDeviceAlarmCache(t *testing.T) {
	for printers, want := range map[int][3]int{fewPrinters: {1, 2, 3}, 6000: {1, 1, 2}} {
		synctest.Test(t, func(t *testing.T) {
			all := make([]node.PrinterStatus, printers)
			for i := range all {
				all[i].Printer, all[i].Settings.Devices = new(queue.Printer), []string{"tray:x"}
			}
			var cache deviceAlarmCache
			var rounds [3]int
			checks := 0
			for i, pause := range []time.Duration{0, time.Second, time.Minute} {
				time.Sleep(pause)
				alarms := cache.get(func() ([]node.PrinterStatus, error) { return all, nil }, func(string) error { checks++; return errors.New("no") })
				if rounds[i] = checks / printers; len(alarms) != maxDeviceAlarms+1 {
					t.Errorf("%d printers: %d alarms", printers, len(alarms))
				}
			}
			if rounds != want {
				t.Errorf("%d printers: %v rounds of checks, want %v", printers, rounds, want)
			}
		})
	}
}
