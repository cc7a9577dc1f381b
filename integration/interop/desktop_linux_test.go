package interop

import (
	"cmp"
	"context"
	"fmt"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// onDesktop sets up a program of a desktop. It prints through driverless queues, or else takes printq for its CUPS server.
func onDesktop(setUp func(context.Context, desk) client, throughQueues bool) func(context.Context, desk) client {
	return func(ctx context.Context, d desk) client {
		testsize.NeedLong(d.t, "it needs the programs of a desktop")
		if throughQueues {
			newQueues(ctx, d)
		} else {
			d.env = append(d.env, "CUPS_SERVER="+d.server)
		}
		return setUp(ctx, d)
	}
}

// libreOffice prints a Writer document that looks like the test document.
type libreOffice struct{}

func newLibreOffice(_ context.Context, d desk) client {
	if _, ok := harness.LookPath("soffice"); !ok {
		d.t.Skip("LibreOffice is not installed (see docs/internals/testing.md)")
	}
	return libreOffice{}
}

// restrict keeps the size, which is the document's. The command line has no options.
func (libreOffice) restrict(o order) order { return order{size: o.size} }

const writerDocument = `<?xml version="1.0" encoding="UTF-8"?>
<office:document office:version="1.2" office:mimetype="application/vnd.oasis.opendocument.text"
 xmlns:office="urn:oasis:names:tc:opendocument:xmlns:office:1.0" xmlns:style="urn:oasis:names:tc:opendocument:xmlns:style:1.0"
 xmlns:text="urn:oasis:names:tc:opendocument:xmlns:text:1.0" xmlns:draw="urn:oasis:names:tc:opendocument:xmlns:drawing:1.0"
 xmlns:fo="urn:oasis:names:tc:opendocument:xmlns:xsl-fo-compatible:1.0" xmlns:svg="urn:oasis:names:tc:opendocument:xmlns:svg-compatible:1.0">
<office:automatic-styles>
 <style:style style:name="bar" style:family="graphic"><style:graphic-properties draw:stroke="none" draw:fill="solid" draw:fill-color="#000000"/></style:style>
 <style:style style:name="page" style:family="paragraph"><style:paragraph-properties fo:break-before="page"/></style:style>
 <style:page-layout style:name="paper"><style:page-layout-properties fo:page-width="%gmm" fo:page-height="%gmm" fo:margin="10mm"/></style:page-layout>
</office:automatic-styles>
<office:master-styles><style:master-page style:name="Standard" style:page-layout-name="paper"/></office:master-styles>
<office:body><office:text>%s</office:text></office:body>
</office:document>`

func (libreOffice) print(ctx context.Context, d desk, p *sitePrinter, o order) {
	var pages string
	for _, width := range barWidths {
		pages += fmt.Sprintf(`<text:p text:style-name="page"><draw:rect text:anchor-type="as-char" draw:style-name="bar" svg:width="%gmm" svg:height="%dmm"/></text:p>`,
			width, barHeight)
	}
	size := cmp.Or(o.size, p.loaded)
	d.run(ctx, "soffice", "--headless", "--pt", p.name, d.write("report.fodt", fmt.Sprintf(writerDocument, size.width, size.height, pages)))
}

// gtk draws the test document on the paper that GTK's print dialog has selected.
type gtk struct{ program }

func newGTK(ctx context.Context, d desk) client {
	if _, ok := harness.LookPath("Xvfb"); !ok {
		d.t.Skip("Xvfb is not installed (see docs/internals/testing.md)")
	}
	d.serve(ctx, "tcp", "127.0.0.1:6000", "Xvfb", ":0", "-listen", "tcp", "-nolisten", "unix", "-nolisten", "local", "-nolock")
	d.env = append(d.env, "DISPLAY=127.0.0.1:0", "GTK_PRINT_BACKENDS=cups", "NO_AT_BRIDGE=1")
	return gtk{program{"env", debianPython, d.install("dialog.py")}}
}
