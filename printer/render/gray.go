package render

import (
	"image"

	"github.com/klippa-app/go-pdfium/enums"
	"github.com/klippa-app/go-pdfium/requests"

	"printq/printer/render/failure"
)

// drawGray draws a page in shades of gray, but not the fields of forms. PDFium could do that in one call, which takes twice as
// long for pictures: it converts each to gray before it draws it on a gray page.
func (d *pdf) drawGray(page int, size image.Point, put sink) error {
	created, err := d.pdfium.FPDFBitmap_CreateEx(&requests.FPDFBitmap_CreateEx{
		Width: size.X, Height: size.Y, Format: enums.FPDF_BITMAP_FORMAT_GRAY, Pointer: uint64(0), // PDFium allocates it
	})
	if err != nil {
		return failure.TooLarge
	}
	bitmap := created.Bitmap
	defer func() { _, _ = d.pdfium.FPDFBitmap_Destroy(&requests.FPDFBitmap_Destroy{Bitmap: bitmap}) }()
	fill := requests.FPDFBitmap_FillRect{Bitmap: bitmap, Width: size.X, Height: size.Y, Color: 0xffffffff}
	if _, err := d.pdfium.FPDFBitmap_FillRect(&fill); err != nil {
		return failure.TooLarge
	}
	draw := requests.FPDF_RenderPageBitmap{Bitmap: bitmap, Page: d.page(page), SizeX: size.X, SizeY: size.Y, Flags: drawFlags}
	if _, err := d.pdfium.FPDF_RenderPageBitmap(&draw); err != nil {
		return failure.TooLarge
	}
	drawn, err := d.pdfium.FPDFBitmap_GetBuffer(&requests.FPDFBitmap_GetBuffer{Bitmap: bitmap})
	if err != nil {
		return failure.TooLarge
	}
	return put(&image.Gray{Pix: drawn.Buffer, Stride: len(drawn.Buffer) / size.Y, Rect: image.Rectangle{Max: size}}, 0, size)
}
