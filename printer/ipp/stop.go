package ipp

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http/httptrace"
	"sync/atomic"
	"time"

	"printq/internal/wait"
	"printq/printer/device"
)

// untilStopped is device.UntilStopped for a request with a document. If the job was called off, the connection is reset: the
// system would otherwise deliver the rest whenever the printer is back.
func untilStopped(ctx context.Context, stop <-chan struct{}, grace time.Duration) (context.Context, func()) {
	var socket atomic.Pointer[net.Conn]
	wanted, release := device.UntilStopped(ctx, stop, grace)
	sending, cancel := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(wanted, func() {
		if c := socket.Load(); c != nil && (wait.Closed(stop) || errors.Is(context.Cause(ctx), device.ErrCalledOff)) {
			device.DropUnsent(*c)
		}
		cancel()
	})
	if ctx.Err() != nil {
		cancel()
	}
	return httptrace.WithClientTrace(sending, &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) {
		if secure, ok := got.Conn.(*tls.Conn); ok {
			got.Conn = secure.NetConn()
		}
		socket.Store(&got.Conn)
	}}), release
}
