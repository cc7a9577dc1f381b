package member

import (
	"cmp"
	"context"
	"path/filepath"
	"sync"
	"time"

	"printq/internal/wait"
	"printq/node"
	"printq/printer"
	"printq/printer/picture"
	"printq/printer/preview"
	"printq/printer/render"
)

// maxPictures is how much disk space pictures of pages may take, in bytes.
const maxPictures = 256 << 20

func (m *Member) newPictures() (err error) {
	m.renderer, err = render.NewForMember(m.rendererCache(), cores(), m.logger)
	if err != nil {
		return err
	}
	m.pictures = picture.New(m.renderer.ForPreviews(), filepath.Join(m.Dir, "pictures"), maxPictures, m.logger)
	return nil
}

func (m *Member) rendererCache() string { return render.CacheDir(filepath.Join(m.Dir, "renderer")) }

func (m *Member) preview(ctx context.Context, q preview.Request) (*preview.Result, error) {
	return printer.Preview(ctx, m.renderer.ForPreviews(), q)
}

// prepareAfter is when a member prepares its renderer, which keeps a processor busy for some seconds. By then the cluster
// has formed, and members that run only for a moment do not do it at all.
const prepareAfter = time.Minute

// awaitPreparation returns when the renderer should be prepared. If PDFium was never compiled on this host, that is as soon as there
// is a printer, so that the first PDF does not wait for the compilation.
func awaitPreparation(ctx context.Context, cold bool, printers func() ([]node.PrinterStatus, error)) error {
	for range prepareAfter / time.Second {
		if err := wait.Sleep(ctx, time.Second); err != nil {
			return err
		}
		if cold {
			if list, _ := printers(); len(list) > 0 { // it fails while the member starts
				break
			}
		}
	}
	return nil
}

// drawPictures keeps the renderer ready until ctx ends. Followers do so too: any of them may lead a moment later.
func (m *Member) drawPictures(ctx context.Context) {
	defer m.renderer.Close()
	var preparing sync.WaitGroup
	defer preparing.Wait()
	preparing.Go(func() {
		if awaitPreparation(ctx, render.IsCacheEmpty(m.rendererCache()), m.node.Printers) != nil {
			return
		}
		if err := m.renderer.Prepare(ctx); err != nil && ctx.Err() == nil {
			m.logger.Warn("there will be no pictures of pages", "error", err)
		}
	})
	m.pictures.RunWithin(ctx, min(cmp.Or(m.EraseWithin, picture.MaxAge), picture.MaxAge))
}
