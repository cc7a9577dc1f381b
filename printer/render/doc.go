// Package render draws pages of PDFs, photos (JPEG, PNG), scans (TIFF) and plain text.
//
// PDF is a language in which strangers write, and its readers have had many bugs. So PDFium runs as WebAssembly in a
// sandbox, and the sandbox in a child process: the program itself, started again to do nothing but [Serve]. The child has
// none of its parent's environment, and no files but fonts. It reads the document from its parent, piece by piece. If a page takes too much
// time or memory, the child is killed, and the next page gets a new one. Nothing in a document can end the parent.
//
// A [Renderer] is the parent's side. It keeps a few children, and makes a [Document] of whatever can be read.
//
// Only this package imports PDFium. It hands the running instance to internal/fpdf.
package render
