package fpdf

import "strings"

// decodedData copies the data of an image after it has applied all filters except image codecs such as JPEG.
const decodedData = "FPDFImageObj_GetImageDataDecoded"

// maxCopy is the size of the largest copy of decoded data. Making the copy takes about five times as much memory.
const maxCopy = 64 << 20

// lastFilter returns the filter that yields the pixels of an image, and whether it is the only one.
func (l *library) lastFilter(image handle) (name string, alone bool) {
	filters := l.count("FPDFImageObj_GetImageFilterCount", image)
	n := l.call("FPDFImageObj_GetImageFilter", image, filters-1, l.out, outSize)
	return strings.TrimSuffix(string(l.bytes(l.out, min(n, outSize))), "\x00"), filters == 1
}

// lastParameters returns the parameters of an image's last filter.
func (d *Document) lastParameters(image handle) value {
	parameters := d.imageStream(image).get("DecodeParms")
	if parameters.kind == arrayEntry {
		return d.element(parameters, d.count("FPDFImageObj_GetImageFilterCount", image)-1)
	}
	return parameters
}

// checkData applies check to the input of an image's last filter. check must not change or keep the data.
// The result is true, which means damaged, if the data cannot be checked.
func (l *library) checkData(image handle, check func([]byte) bool) bool {
	stream := l.imageStream(image)
	filters := stream.get("Filter")
	if _, alone := l.lastFilter(image); alone || filters.kind != arrayEntry {
		return l.err != nil || check(stream.rawData())
	}
	end := filters.at + valueAt + 4 // the last filter is briefly removed, so that PDFium applies only the others
	defer l.poke(end, l.peek(end))
	l.poke(end, l.peek(end)-4)
	return l.checkDecoded(image, check)
}

// checkDecoded applies check to the result of decodedData. It returns true if there is no room for a copy.
func (l *library) checkDecoded(image handle, check func([]byte) bool) bool {
	n := l.call(decodedData, image, 0, 0)
	if n > maxCopy {
		return true
	}
	data := l.call("malloc", n+1)
	defer l.call("free", data)
	return data == 0 || l.call(decodedData, image, data, n) != n || check(l.bytes(data, n))
}

// rawData returns the decrypted data of a stream in PDFium's memory, where it may move with the next call. The API would make two copies.
func (v value) rawData() []byte {
	at := v.peek(v.at + valueAt)
	if byte(v.peek(v.at+storageAt)) == inVector {
		return v.bytes(at, v.peek(v.at+valueAt+4)-at)
	}
	return v.bytes(v.peek(at+dataAt), v.peek(at+sizeAt))
}
