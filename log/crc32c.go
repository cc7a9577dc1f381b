package log

import "hash/crc32"

// This file computes CRC-32C (Castagnoli, RFC 3720) of bytes.

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Checksum is the checksum of b.
func Checksum(b []byte) uint32 { return crc32.Update(0, castagnoli, b) }

// UpdateChecksum continues a checksum: UpdateChecksum(Checksum(a), b) is the checksum of a followed by b.
func UpdateChecksum(sum uint32, b []byte) uint32 { return crc32.Update(sum, castagnoli, b) }
