// Package backup writes and reads the envelope of a backup. It knows nothing of the snapshot inside.
//
// A backup is the line "printq backup 1", followed by frames:
//
//	4 bytes    the length of the payload, big-endian, at most 1 MiB
//	           the payload
//	32 bytes   the SHA-256 of everything before these bytes
//
// The first frame holds the [Header] in JSON, the next ones hold the snapshot, and an empty frame ends the backup. A reader
// checks each frame before it passes on a byte of it, so no parser ever sees corrupt data.
//
// An encrypted backup is the same, as an age file (age-encryption.org/v1): "age --decrypt" gives the plain backup.
package backup

import (
	"errors"
	"time"
)

const (
	magic    = "printq backup "
	version  = "1\n"
	maxFrame = 1 << 20
)

// A Header describes a backup.
type Header struct {
	// Begun is when the backup was asked for. It has every job that was accepted before.
	Begun time.Time `json:"begun"`
	// Software is the version of the program that made it.
	Software string `json:"software"`
	// Authority is the cluster's certificate authority with its private key, in PEM. Only an encrypted backup has it.
	Authority string `json:"authority,omitempty"`
}

// The errors of a backup that cannot be read. Each is wrapped with the details.
var (
	// ErrFormat: the file is no backup, or one of a newer format.
	ErrFormat = errors.New("not a backup that this printq can read")
	// errCorrupt: the file has changed since it was written, or was cut off.
	errCorrupt = errors.New("the backup is corrupt")
	// errKey: the backup is encrypted, and none of the given keys opens it.
	errKey = errors.New("the backup is encrypted")
)
