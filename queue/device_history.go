package queue

import (
	"cmp"

	"printq/queue/queuepb"
)

// This file implements rule R10. If the disks of all members are rolled back, the log forgets what it has printed, but the devices do
// not. A fenced device reveals the rollback in one of two ways: its mark names an attempt that this log never gave to it, or it refuses
// a claim because it has seen a fencing token that this log has not reached yet.

// HistoryLost is the reason of a device that is stopped because it has printed jobs that the log has lost. No device of its printer
// starts a job until somebody has checked the waiting jobs and run "printq printer adopt".
const HistoryLost = "history-lost"

// A removedDevice stores the last attempt of a device identity that is no longer configured, in case the device is added again. If the
// record's key is a tornKey, the record instead describes the interrupted job that may remain in the printer at a removed port.
type removedDevice struct {
	record
	queuepb.RemovedDevice
}

func (r *removedDevice) bucket() Bucket { return RemovedDevices }

func (r *removedDevice) key() []byte { return []byte(r.Identity) }

// lastAttempt returns the highest attempt that this log may have given to the device that answers with an identity.
func (t *transition) lastAttempt(d *device, identity string) uint64 {
	last := max(d.LastAttempt, t.droppedAttempt)
	if r := t.removedDevices[identity]; r != nil {
		last = max(last, r.Attempt)
	}
	return last
}

// stopForHistory stops a device that has printed jobs that the log has lost, and revokes its claim. After "printq printer adopt", the
// device must end the given epoch (start a new record of what it prints), because this log will reuse the numbers of the lost attempts.
func (t *transition) stopForHistory(d *device, epoch string) {
	d.Renew = epoch
	t.stopDevice(d, HistoryLost, nil)
	t.revokeClaim(d, Token{})
}

// historyLost reports whether any device of the printer is stopped with HistoryLost. That device may already have printed the printer's
// waiting jobs, so the other devices must not start them either.
func (p *printer) historyLost() bool {
	for _, d := range p.devices {
		if d.Stopped && d.Reason == HistoryLost {
			return true
		}
	}
	return false
}

// keepLastAttempt remembers the last attempt of a device that is removed or answers with another identity.
func (t *transition) keepLastAttempt(d *device) {
	if d.Identity == "" || d.LastAttempt == 0 {
		return
	}
	t.keepRemovedDevice(d.Identity, d.LastAttempt)
}

func (t *transition) keepRemovedDevice(identity string, attempt uint64) *removedDevice {
	r := t.removedDevices[identity]
	if r == nil {
		r = &removedDevice{RemovedDevice: queuepb.RemovedDevice{Identity: identity}}
		t.removedDevices[identity] = r
	}
	r.Attempt = attempt
	t.touch(r)
	if len(t.removedDevices) > maxRemovedDevices {
		t.dropRemovedDevice()
	}
	return r
}

// dropRemovedDevice evicts the record with the lowest attempt. From then on, lastAttempt assumes that any device may have been given
// that attempt.
func (t *transition) dropRemovedDevice() {
	var oldest *removedDevice
	for _, r := range t.removedDevices {
		if oldest == nil || cmp.Or(cmp.Compare(r.Attempt, oldest.Attempt), cmp.Compare(r.Identity, oldest.Identity)) < 0 {
			oldest = r
		}
	}
	t.droppedAttempt = max(t.droppedAttempt, oldest.Attempt)
	t.eraseRemovedDevice(oldest.Identity)
}

func (t *transition) eraseRemovedDevice(identity string) {
	if r := t.removedDevices[identity]; r != nil {
		delete(t.removedDevices, identity)
		t.erase(r)
	}
}
