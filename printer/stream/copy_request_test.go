package stream

import (
	"testing"

	"printq/printer/device"
	"printq/printer/document"
)

func TestCopyRequest(t *testing.T) {
	const little, big, endPage = ") HP-PCL XL;2;0\n", "( HP-PCL XL;2;0\n", "\xf8\x31\x44"
	for want, documents := range map[bool][]string{
		true: {
			"@PJL SET QTY=12\n", "@PJL set copies = 02\r\n", "\x1b&l26a2x0O", "/#copies 2 def", "/#copies n def", "<</NumCopies\n10>>", "%RBINumCopies: 2\n",
			`@PJL XCPT <copies syntax="integer">2</copies>`, "%XRXcopyCount: 2\n",
			little + "\xc1\x01\x00" + endPage + "\xc1\x00\x01" + endPage, big + "\xc1\x00\x02" + endPage, little + "\xc0\x02" + endPage,
		},
		false: {
			"@PJL SET QTY=1\n@PJL SET COPIES=01\n", "QTY=2\n", "\x1b&l26a1X\x1b*p300X", "/#copies 1 def", "<</NumCopies null>>", "/NumCopies known {",
			little + "\xc1\x01\x00" + endPage, big + "\xc1\x00\x01" + endPage, endPage,
		},
	} {
		for _, data := range documents {
			for split := range len(data) {
				var r copyRequest
				job := device.Job{Format: document.OctetStream, Units: 1, Copies: 1}
				r.scan(job, []byte(data[:split]))
				if r.scan(job, []byte(data[split:])); r.asked != want || r.varies {
					t.Errorf("%q, split at %d: %+v", data, split, r)
				}
			}
		}
	}
}
