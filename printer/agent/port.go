package agent

import (
	"context"
	"errors"
	"io"
	"time"

	"printq/printer/device"
)

// A Printer is what a head needs of a printer at a socket or port. stream.Device implements it, and documents the methods.
type Printer interface {
	device.Stream

	// How connections have ended.
	HungUp() bool
	ClosedWhileSettling() bool
	RecordReset()
	Undelivered(attempt uint64) bool
	Lingering() bool
	EndLingering()

	// The pages inside a laser without a counter.
	Watches(attempt uint64) bool
	LeftBehind(attempt uint64) (unreported, endangered bool)

	// What a check needs.
	Dial(context.Context) (io.ReadWriteCloser, error)
	Languages() []string
	Uptime(context.Context) time.Duration
	QLStatus(context.Context) []byte
}

// printerOf returns p as a Printer. An IPP or LPD printer keeps no connection between calls, so it is wrapped to add the missing methods.
func printerOf(p device.Stream) Printer {
	if port, ok := p.(Printer); ok {
		return port
	}
	return struct {
		device.Stream
		noPort
	}{Stream: p}
}

// noPort has the methods of a Printer that never has an open connection.
type noPort struct{}

func (noPort) HungUp() bool                                    { return false }
func (noPort) ClosedWhileSettling() bool                       { return false }
func (noPort) RecordReset()                                    {}
func (noPort) Undelivered(uint64) bool                         { return false }
func (noPort) Lingering() bool                                 { return false }
func (noPort) EndLingering()                                   {}
func (noPort) Watches(uint64) bool                             { return false }
func (noPort) LeftBehind(uint64) (unreported, endangered bool) { return false, false }
func (noPort) Languages() []string                             { return nil }
func (noPort) Uptime(context.Context) time.Duration            { return 0 }
func (noPort) QLStatus(context.Context) []byte                 { return nil }

func (noPort) Dial(context.Context) (io.ReadWriteCloser, error) {
	return nil, errors.New("this printer cannot be checked")
}
