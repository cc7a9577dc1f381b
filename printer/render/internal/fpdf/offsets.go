package fpdf

// This file has the layout of PDFium's private objects in the build that go-pdfium embeds. Offsets are in bytes. Each group names the
// tests in package render that depend on it. printer/render/README.md says how to find the offsets for another build.

// ModuleVersion is the version of go-pdfium that these offsets fit. Change it only after you have checked them against the new build.
// TestModuleVersion fails if go.mod selects another version.
const ModuleVersion = "v1.21.5"

// Page objects: TestStamps, TestList and TestListedImages.
const (
	clipAt, lineAt           = 4, 8     // in CPDF_PageObject: pointers to the data of its clip, and to its line style
	colorsAt, stateAt        = 12, 20   // in CPDF_PageObject: pointers to its colors and its general state
	miterAt                  = 12       // in the line style: the miter limit
	codesAt, positionsAt     = 104, 128 // in CPDF_TextObject: vectors with an element for each character
	formAt, formDictionaryAt = 96, 56   // from CPDF_FormObject to CPDF_Form, and on to its dictionary
	imageAt, streamAt        = 120, 36  // from CPDF_ImageObject to CPDF_Image, and on to its stream
)

// Pages and resources: TestPDFNamedColorSpaces and TestPDFUnappliedUnit.
const (
	contentAt   = 8 // in CPDF_Page: its CPDF_PageObjectHolder, with which a CPDF_Form begins
	resourcesAt = 8 // in CPDF_PageObjectHolder: its own or its inherited resources
)

// The data of CPDF_GeneralState: TestStamps, TestList and TestOverprint.
const (
	blendAt, maskAt, maskMatrixAt                       = 12, 16, 20
	strokeAlphaAt, fillAlphaAt, transferAt              = 44, 48, 52
	strokeOverprintAt, fillOverprintAt, overprintModeAt = 67, 68, 72
)

// Colors and patterns: TestPDFOmissions, TestBlackInk, and the tests in pattern_test.go.
const (
	rgbAt                        = 8      // in the data of CPDF_ColorState: a word for the fill, and then one for the stroke
	fillAt, strokeAt             = 28, 48 // in the same data: a byte for the kind of each color
	componentsBefore, spaceAfter = 12, 4  // how far a color's components and its color space are from its kind
	patternBefore                = 12     // how far the pointer to a color's pattern is before its kind
	familyAt, definitionAt       = 20, 28 // in CPDF_ColorSpace
	sourceAt, patternMatrixAt    = 24, 28 // in CPDF_Pattern
	shadingAt                    = 96     // in CPDF_ShadingObject

	noColor, plainColor, patternColor = 0, 1, 2
)

// Paths and clips: TestFarPaths and TestList.
const (
	pathAt, ownersAt          = 100, 4 // from CPDF_PathObject to its path, and in that the reference count
	verticesAt, vertexSize    = 8, 12  // in a path: a vector of x, y, the kind, and whether it closes a figure
	clipPathsAt, clipPathSize = 8, 8   // in the data of CPDF_ClipPath: a vector whose elements begin with a pointer to a path
	clipTextsAt               = 20     // in the same data: a vector of texts

	lineVertex, curveVertex, moveVertex byte = 0, 1, 2
)

// Annotations and layers: TestPDFForms, TestExtractKeepsOnlyUsedResources, and the tests in pattern_test.go.
const (
	dictionaryAt, annotationPageAt = 4, 8 // in CPDF_AnnotContext, which begins with a pointer to its form
	// In CPDF_ContentMarkItem, four words: the kind of its parameter, its name, the parameter's key, and the dictionary with that key.
	markAt       = 8
	parametersAt = 24 // in the same item: the dictionary of a directProperty

	namedProperty, directProperty = 1, 2
)

// Parsed objects: TestListedImages, TestPDFTruncatedImages and TestPDFTruncatedInlineImage.
const (
	objectsAt, catalogAt = 12, 40 // in CPDF_Document: the search tree of its objects by number, and a dictionary
	numberAt             = 8      // in CPDF_Object: its number, or 0 if it is inline
	valueAt              = 16     // in a Boolean, a number, a name, an array or a stream
	targetAt             = 20     // in CPDF_Reference: the number of the object
	entriesAt            = 32     // in CPDF_Stream: its dictionary
	storageAt, inVector  = 28, 1  // in CPDF_Stream: whether its value is a vector, or a pointer to a reader
	dataAt, sizeAt       = 4, 8   // in that reader
	rootAt               = 28     // in CPDF_Dictionary: its search tree
	keyAt, entryAt       = 16, 20 // in a node of a search tree (std::map), which begins with its two children
	lengthAt, lettersAt  = 4, 12  // in the data of a ByteString

	signed, fraction = 1, 2 // in the byte after a number
)

// Letters: TestPDFFonts and TestPDFLostContent. A method is an offset in a table of virtual functions.
const (
	listAt, listSize                      = 80, 24     // in CPDF_PageObjectHolder: its objects, as a std::deque
	deleteMethod                          = 4          // of anything that has a reference count at ownersAt
	glyphMethod, unicodeMethod, boxMethod = 48, 52, 68 // of CPDF_Font: GlyphFromCharCode, UnicodeFromCharCode and GetCharBBox
)

// Cached images and glyphs: TestPDFUndecodableImages.
const (
	imageCacheAt, cacheRootAt    = 184, 8    // from CPDF_Page to CPDF_PageImageCache, and on to its search tree of entries by stream
	cachedBitmapAt, cachedMaskAt = 24, 28    // in an entry
	fontDictionaryAt, glyphsAt   = 104, 1252 // in CPDF_Type3Font; the second is a search tree of CPDF_Type3Char
	coloredAt                    = 8         // in CPDF_Type3Char, which begins with its form: whether it has its own colors
	baseBefore                   = 8         // before a table of virtual functions: the distance to the start of the object
)
