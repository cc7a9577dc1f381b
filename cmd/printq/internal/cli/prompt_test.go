package cli

import (
	"context"
	"errors"
	"io"
	"testing"
)

func TestPromptIsInterrupted(t *testing.T) {
	silent, keys := io.Pipe()
	defer keys.Close()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := (&App{Stdin: silent}).ReadSecret(ctx, ""); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}
