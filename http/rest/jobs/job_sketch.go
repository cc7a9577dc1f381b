package jobs

import (
	"cmp"
	"context"
	"image"

	"printq/node"
	"printq/printer/preview"
	"printq/printer/profile"
	"printq/printer/render/failure"
)

// drawSketch returns the approximate picture of a label or receipt.
func (h *Handler) drawSketch(ctx context.Context, p openPage, width int) ([]byte, error) {
	q := preview.SketchRequest{Format: p.job.Format, Edition: p.job.Edition, Media: h.mediaOf(p.job), Fit: image.Pt(width, 4*width)}
	if p.job.Units <= 1 && !p.job.Selects { // the pages of an undivided document are its labels or receipts
		q.Piece = cmp.Or(p.piece, p.number)
	} else if q.Unit, q.Piece = documentPage(p.job, p.number), max(p.piece, 1); q.Unit == 0 {
		return nil, preview.SketchError{Code: failure.NoPage}
	}
	return h.pictures.Sketch(ctx, p.stored(), q)
}

// mediaOf returns the media of the device that last had a job, or else of its printer's first device.
func (h *Handler) mediaOf(job *node.JobStatus) preview.Media {
	p, err := h.node.Printer(cmp.Or(job.PrintsAt, job.Printer))
	if err != nil || len(p.Devices) == 0 {
		return preview.Media{}
	}
	device := p.Devices[0]
	for _, d := range p.Devices {
		if n := len(job.Attempts); n > 0 && d.Id == job.Attempts[n-1].Device {
			device = d
		}
	}
	return preview.MediaOf(profile.State(device).Drawing.Setup)
}
