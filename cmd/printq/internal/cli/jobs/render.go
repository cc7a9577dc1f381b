package jobs

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/printer/render"
	"printq/printer/ticket"
)

// renderFlags are the flags of printq render.
type renderFlags struct {
	page, dpi, width      int
	file, printer, format string
	back, hasDPI          bool
	options               ticket.Options
}

// onSheet reports whether the picture shows a sheet as it prints, and not a page as the document has it.
func (f *renderFlags) onSheet() bool { return f.printer != "" || len(f.options) > 0 }

func (f *renderFlags) side() int {
	if f.back {
		return 2
	}
	return 1
}

func RenderCmd(a *cli.App) *cobra.Command {
	f := new(renderFlags)
	var options []string
	c := &cobra.Command{
		Use: "render FILE", Short: "Preview a document without printing it",
		Long: `Save a PNG preview of a PDF, JPEG, PNG, GIF, TIFF or text document, or of a label or receipt.

Use -p to see a sheet as that printer will receive it, along with the job's warnings. The command
fails if the job would be refused or held.

Without -p, you do not need a cluster. The preview shows a page of the document, or with -O, an A4
sheet from an office printer. The first run takes a few seconds to prepare the renderer, which uses
25 MB in your cache directory.

The preview of a ZPL label is approximate, and has one pixel for each printer dot. For other label and
receipt languages, the preview shows only the text. The languages of office printers have no preview.`,
		Example: `  printq render label.pdf -p labels
  printq render label.zpl
  printq render report.txt -O landscape
  printq render report.pdf --page 3 --width 400 -o page.png`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) (err error) {
			f.hasDPI = c.Flags().Changed("dpi")
			switch f.options, err = cli.ParseOptions(options); {
			case err != nil:
				return err
			case f.page < 1 || f.dpi < 1 || f.width < 0:
				return cli.Usage("--page, --dpi and --width must be at least 1")
			case f.onSheet() && f.hasDPI:
				return cli.Usage("with -p or -O, the printer decides the resolution: use --width instead of --dpi")
			case f.back && !f.onSheet():
				return cli.Usage("--back needs a two-sided job: add -O duplex")
			}
			return renderFile(c.Context(), a, args[0], f)
		},
	}
	p := c.Flags()
	p.StringVarP(&f.printer, "printer", "p", "", "preview the output for `PRINTER`")
	p.StringArrayVarP(&options, "option", "O", nil, "set a print option: `NAME=VALUE`, from printq help options; repeatable")
	p.StringVar(&f.format, "format", "", "media `TYPE` of the document, such as application/pdf (default detected)")
	p.IntVar(&f.page, "page", 1, "render page `N`, or with -p or -O sheet N")
	p.BoolVar(&f.back, "back", false, "render the back of the sheet")
	p.StringVarP(&f.file, "output", "o", "", "write to the file `PNG`, overwriting it (default FILE-N.png in the current directory; - for standard output)")
	p.IntVar(&f.dpi, "dpi", 150, "render `N` dots per inch")
	p.IntVar(&f.width, "width", 0, "set the preview's width in `PIXELS` instead of using --dpi; a sheet is limited to the printer's resolution")
	return c
}

// renderFile fails if the job would be held, but still saves a picture of what would print after its release.
func renderFile(ctx context.Context, a *cli.App, name string, f *renderFlags) error {
	p, err := previewFile(ctx, a, name, f)
	if err == nil {
		err = describePreview(a, name, p, f)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if p.Failure == "" || p.PNG != nil {
		err = savePreview(a, name, p, f)
	}
	if err == nil && p.Failure != "" {
		return fmt.Errorf("%s: the job would be held: %s", name, p.Failure)
	}
	return err
}

func savePreview(a *cli.App, name string, p *api.Preview, f *renderFlags) error {
	switch {
	case p.PNG == nil && f.file != "":
		return fmt.Errorf("%s: there is no preview to write", name)
	case p.PNG == nil:
		return nil
	case f.file == "-":
		_, err := a.Stdout.Write(p.PNG)
		return err
	case f.file == "":
		base, side := filepath.Base(name), ""
		if f.back {
			side = "-back"
		}
		f.file = fmt.Sprintf("%s-%d%s.png", strings.TrimSuffix(base, filepath.Ext(base)), f.page, side)
	}
	if info, err := os.Stat(f.file); err == nil && info.Mode().IsRegular() { // WriteFile would keep its mode
		if err := os.Chmod(f.file, 0o600); err != nil {
			return err
		}
	}
	if err := os.WriteFile(f.file, p.PNG, 0o600); err != nil { // as private as the document
		return err
	}
	_, err := fmt.Fprintln(a.Stdout, f.file)
	return err
}

func previewFile(ctx context.Context, a *cli.App, name string, f *renderFlags) (*api.Preview, error) {
	doc, err := openDocument(a, name)
	if err != nil {
		return nil, err
	}
	defer doc.close()
	if f.printer != "" {
		return previewAt(ctx, a, doc, f)
	}
	return previewHere(ctx, a, doc, f)
}

// RendererCmd returns the command that draws pages for another process of this program.
func RendererCmd() *cobra.Command {
	return &cobra.Command{
		Use: render.ChildCommand + " CACHE", Hidden: true, Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			render.DieFirst()
			return render.Serve(c.InOrStdin(), c.OutOrStdout(), args[0])
		},
	}
}
