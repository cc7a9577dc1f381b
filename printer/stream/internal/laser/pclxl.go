package laser

import (
	"bytes"
	"encoding/binary"
	"strconv"

	"printq/printer/codec/pjl"
	"printq/printer/device"
	"printq/printer/internal/setting"
)

// renderedXL is the header that package encode writes, up to the resolution. A print agent recognizes a rendered unit by it. Pages with
// JPEG or stored streams begin with renderedXL2.
const renderedXL, renderedXL2 = ") HP-PCL XL;1;1\n\xd1", ") HP-PCL XL;2;0\n\xd1"

// enterXL returns the PJL that rendered PCL XL needs, or nil if data does not begin such a document. Not all printers recognize the
// language by themselves, and bitmap fonts are made for one resolution.
func enterXL(j device.Job, data []byte) (c pjl.Commands) {
	rest, ok := bytes.CutPrefix(data, []byte(renderedXL))
	if !ok {
		rest, ok = bytes.CutPrefix(data, []byte(renderedXL2))
	}
	if !ok || len(rest) < 2 || j.Frame == nil && setting.Raw(j.Options) {
		return nil
	}
	if dpi := int(binary.LittleEndian.Uint16(rest)); dpi == 300 || dpi == 600 || dpi == 1200 { // the resolutions that PJL supports
		c = c.Set("RESOLUTION", strconv.Itoa(dpi))
	}
	return c.EnterLanguage("PCLXL")
}
