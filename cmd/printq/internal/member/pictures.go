package member

import (
	"cmp"
	"context"
	"path/filepath"
	"time"

	"printq/cmd/printq/internal/renderer"
	"printq/internal/preview"
	"printq/printer"
	"printq/printer/picture"
)

// maxPictures is how much disk space pictures of pages may take, in bytes.
const maxPictures = 256 << 20

func (m *Member) newPictures() (err error) {
	m.renderer, err = renderer.ForMember(renderer.Cache(filepath.Join(m.Dir, "renderer")), cores(), m.logger)
	if err != nil {
		return err
	}
	m.pictures = picture.New(m.renderer.ForPreviews(), filepath.Join(m.Dir, "pictures"), maxPictures, m.logger)
	return nil
}

func (m *Member) preview(ctx context.Context, q preview.Request) (*preview.Result, error) {
	return printer.Preview(ctx, m.renderer.ForPreviews(), q)
}

// prepareAfter is when a member prepares its renderer, which keeps a processor busy for some seconds. By then the cluster
// has formed, and members that run only for a moment do not do it at all.
const prepareAfter = time.Minute

// drawPictures keeps the renderer ready until ctx ends. Followers do so too: any of them may lead a moment later.
func (m *Member) drawPictures(ctx context.Context) {
	defer m.renderer.Close()
	prepare := time.AfterFunc(prepareAfter, func() {
		if err := m.renderer.Prepare(ctx); err != nil && ctx.Err() == nil {
			m.logger.Warn("there will be no pictures of pages", "error", err)
		}
	})
	defer prepare.Stop()
	m.pictures.RunWithin(ctx, min(cmp.Or(m.EraseWithin, picture.MaxAge), picture.MaxAge))
}
