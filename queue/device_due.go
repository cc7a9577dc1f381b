package queue

import (
	"slices"
	"strconv"
)

// A DueDevice should be printing, or does not answer.
type DueDevice struct {
	Device uint64
	// Idle means that no job waits for it.
	Idle bool
	// Paper stays the same while nothing prints there.
	Paper [4]uint64
}

// DueDevices returns the devices that may be waiting for a way from the leader to them, in no order.
func (s *State) DueDevices() (list []DueDevice) {
	for _, d := range s.devices {
		due := DueDevice{Device: d.Id, Idle: d.oldest() == nil && !d.CalledOff && (d.printer.Paused || d.next() == nil)}
		offline := d.Reason == Offline || slices.Contains(d.Condition.GetReasons(), Offline)
		if d.Stopped || !offline && (due.Idle || Blocking(d.Reason) && !slices.Contains(silentReasons, d.Reason)) {
			continue
		}
		if j := d.job; j != nil {
			due.Paper = [4]uint64{0, uint64(j.Printed), uint64(d.Pages), uint64(j.PrintedPiece)}
		}
		if n := len(d.Output); n > 0 {
			due.Paper[0] = d.Output[n-1]
		}
		list = append(list, due)
	}
	return list
}

// DrivesAlone reports whether a device's URI names the member as the only one that reaches it.
func (s *State) DrivesAlone(member uint64) bool {
	id := strconv.FormatUint(member, 10)
	for _, d := range s.devices {
		if d.address.member == id {
			return true
		}
	}
	return false
}

// longBatch is from how many labels on a batch may outlast the time that a handover waits for it.
const longBatch = 10

// RunsUncountedBatch reports whether a printer without a counter is printing a long batch, which a new leader would have to doubt.
func (s *State) RunsUncountedBatch() bool {
	for _, d := range s.devices {
		if j := d.job; j != nil && j.countsLabels() {
			drive := s.Drive(d.Id)
			runs := drive.Work != nil && !drive.Stalled && !Blocking(drive.Reason)
			if runs && drive.Class == Blind && j.pieces().in(uint32(drive.Work.Intended)) >= j.pieces().in(j.Printed)+longBatch {
				return true
			}
		}
	}
	return false
}

// waitsForMember is the reason of a device that only another member than the leader drives.
const waitsForMember = "waiting-for-member"

// silentReasons are the other reasons that a leader gives a device without having heard from it.
var silentReasons = []string{WaitsForSite, "timed-out", waitsForMember, "other"}
