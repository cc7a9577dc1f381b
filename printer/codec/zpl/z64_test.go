package zpl

import "testing"

func TestChecksum(t *testing.T) {
	var sum crc16
	_, _ = sum.Write([]byte("123456789"))
	if sum != 0x31C3 { // the check value of CRC-16/XMODEM
		t.Errorf("got %04X", sum)
	}
}
