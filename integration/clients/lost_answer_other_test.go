//go:build !linux

package clients

import (
	"context"
	"errors"
	"net"
)

// loseAnswerTo loses the request instead, because only a member on Linux notices a lost answer.
func loseAnswerTo(context.Context, *net.TCPConn, string) error { return errors.ErrUnsupported }
