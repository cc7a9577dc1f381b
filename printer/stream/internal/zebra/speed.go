package zebra

import (
	"context"
	"strconv"

	"printq/printer/codec/zpl"
	"printq/printer/device"
	"printq/printer/internal/setting"
	"printq/printer/stream/internal/send"
	"printq/queue"
)

// A Zebra keeps the speed that ^PR sets for the job option print-speed. So printq reads the printer's own speed before such a job, and
// restores it when the connection ends. Meanwhile a copy is kept in the printer (zpl.OwnSpeed), in case the connection is lost.
// The variable media.speed is described in Zebra's ZPL II, ZBI 2, Set-Get-Do Programming Guide.

// saveSpeed reads the printer's own speed if the job is going to change it.
func (l *labelPrinter) saveSpeed(ctx context.Context, j device.Job) error {
	if l.setsSpeed = setting.SetsSpeed(j.Options); !l.setsSpeed {
		return nil
	}
	if err := l.readSpeed(ctx, zpl.OwnSpeed, zpl.Speed); err != nil || l.ownSpeed == "" {
		return err
	}
	l.d.Traits |= queue.ReportsSpeed
	return l.write(ctx, []byte(zpl.SaveSpeed(l.ownSpeed)))
}

// readSpeed sets l.ownSpeed from the first of the variables that holds a number.
func (l *labelPrinter) readSpeed(ctx context.Context, variables ...string) error {
	for _, name := range variables {
		value, err := l.get(ctx, name)
		if err != nil {
			return err
		}
		if _, err := strconv.ParseFloat(value, 64); err == nil {
			l.ownSpeed = value
			break
		}
	}
	return nil
}

// tolerateSilence converts an error from reading the speed of a printer whose counter is not in use. Such a printer may not know getvar. The
// job then prints anyway, and the printer is not asked again.
func (l *labelPrinter) tolerateSilence(err error) error {
	if !lacksValue(err) {
		return l.d.Broken(err)
	}
	if !l.d.Has(queue.ReportsSpeed) {
		l.d.Traits |= queue.NeverAnswered
	}
	return nil
}

// Close restores the printer's own speed, unless labels that would set their speed again are still in the printer.
func (l *labelPrinter) Close(send.Closing) []byte {
	if l.ownSpeed == "" || hasLabels(l.status) {
		return nil
	}
	return []byte(zpl.RestoreSpeed(l.ownSpeed))
}
