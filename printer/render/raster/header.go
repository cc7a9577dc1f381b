package raster

// A PWGHeader precedes each page of PWG raster (PWG 5102.4), in big-endian order. What its fields leave out is
// reserved.
type PWGHeader struct {
	PwgRaster            [64]byte // "PwgRaster"
	MediaColor           [64]byte
	MediaType            [64]byte
	PrintContentOptimize [64]byte
	_                    [3]uint32
	CutMedia             uint32
	Duplex               uint32    // 1: two-sided
	HWResolution         [2]uint32 // in dots per inch, across the feed direction and along it
	_                    [4]uint32
	InsertSheet          uint32
	Jog                  uint32
	LeadingEdge          uint32
	_                    [3]uint32
	MediaPosition        uint32
	MediaWeightMetric    uint32
	_                    [2]uint32
	NumCopies            uint32
	Orientation          uint32
	_                    uint32
	PageSize             [2]uint32 // in points
	_                    [2]uint32
	Tumble               uint32 // 1: the back is turned over the short edge
	Width                uint32 // in pixels
	Height               uint32
	_                    uint32
	BitsPerColor         uint32
	BitsPerPixel         uint32
	BytesPerLine         uint32
	ColorOrder           uint32 // 0: the colors of a pixel are together
	ColorSpace           uint32
	_                    [4]uint32
	NumColors            uint32
	_                    [7]uint32
	TotalPageCount       uint32    // 0: not known
	CrossFeedTransform   int32     // -1: the picture is mirrored
	FeedTransform        int32     // -1: the picture is upside down
	ImageBox             [4]uint32 // left, top, right, bottom; 0: the whole picture
	AlternatePrimary     uint32
	PrintQuality         uint32 // as in IPP
	_                    [5]uint32
	VendorIdentifier     uint32
	VendorLength         uint32
	VendorData           [1088]byte
	_                    [64]byte
	RenderingIntent      [64]byte
	PageSizeName         [64]byte // PWG 5101.1
}

// An AppleHeader precedes each page of Apple raster, in big-endian order. Apple has not published the format: the fields
// are those of CUPS and PAPPL.
type AppleHeader struct {
	BitsPerPixel  uint8
	ColorSpace    uint8
	Duplex        uint8 // 1: one-sided; 2: two-sided, turned over the short edge; 3: over the long edge
	Quality       uint8 // as in IPP
	MediaType     uint8
	MediaPosition uint8 // as in PWG raster
	_             [6]uint8
	Width         uint32 // in pixels
	Height        uint32
	Resolution    uint32 // in dots per inch
	_             [2]uint32
}

// The words that documents begin with. In Apple raster the number of pages follows, in four bytes.
const (
	PWGSync   = "RaS2"
	AppleSync = "UNIRAST\x00"
)

// Color spaces of PWG raster.
const (
	Black = 3
	CMYK  = 6
	SGray = 18
	SRGB  = 19
)

// Color spaces of Apple raster.
const (
	AppleSGray = 0
	AppleSRGB  = 1
	AppleCMYK  = 6
)
