package render

import (
	"bufio"
	"encoding/json"
	"errors"
	"image"
	"io"
	"time"

	"printq/printer/preview"
	"printq/printer/render/failure"
	"printq/printer/render/text"
)

// A pipe connects the parent and a child. Each message is a line of JSON. The parent sends a request. Before the child answers
// it, the child may ask for sections of the document, for which the parent sends the bytes alone. The child may also send parts
// of the result; their bytes follow the message.
type pipe struct {
	*bufio.Reader
	io.Writer
}

// A request asks for one thing about a document: the size of a page, a picture of it, a sheet for a printer, an extract, or a sketch.
// Without all of these, only the number of pages is of interest.
type request struct {
	// New says that the request is about another document than the last one. Size is its size in bytes.
	New  bool  `json:",omitempty"`
	Size int64 `json:",omitempty"`
	// Paper is the paper for which a new text is laid out.
	Paper text.Paper
	// Format is the media type of a new document, if it is known.
	Format string `json:",omitempty"`
	// Page is numbered from 1. Look is zero if no picture is needed.
	Page int `json:",omitempty"`
	Look Look
	// Sheet is to be printed.
	Sheet *Sheet `json:",omitempty"`
	// Extract lists the pages of an extract.
	Extract []int `json:",omitempty"`
	// CheckFonts is how long a PDF is searched for a letter without a font.
	CheckFonts time.Duration `json:",omitempty"`
	// Sketch is always about a new document.
	Sketch *preview.SketchRequest `json:",omitempty"`
}

// pages returns the pages that are asked for.
func (q request) pages() []int {
	switch {
	case q.Sheet != nil:
		return append([]int{q.Sheet.Cover}, q.Sheet.Pages...)
	case q.Page != 0:
		return []int{q.Page}
	}
	return q.Extract
}

// An answer asks for a section of the document (Need) or announces a part of the result, whose bytes follow (Part). Any other
// answer ends the request: it names a failure, or describes the document and the page.
type answer struct {
	Need *section `json:",omitempty"`
	Part int      `json:",omitempty"` // its length in bytes

	Compiled bool `json:",omitempty"` // in the first answer: the child had to compile PDFium

	Failure     failure.Code `json:",omitempty"`
	Pages       int          `json:",omitempty"`
	Missing     failure.NoFont
	Unscannable string `json:",omitempty"`
	Flaws       Flaws
	Paper       Size
	Picture     image.Point
	// NoSketch says why a label cannot be drawn. Unlike a Failure, it does not end the child.
	NoSketch failure.Code `json:",omitempty"`
}

func (a answer) err() error {
	switch a.Failure {
	case "":
		return nil
	case failure.Character:
		return a.Missing
	}
	return a.Failure
}

// A section is a part of a document: Len bytes from offset Off, at most blockSize.
type section struct{ Off, Len int64 }

const (
	blockSize = 64 << 10
	maxLine   = 64 << 10 // of an answer
)

func newPipe(r io.Reader, w io.Writer) pipe { return pipe{bufio.NewReaderSize(r, maxLine), w} }

func (p pipe) send(message any) error {
	line, err := json.Marshal(message)
	if err != nil {
		return err
	}
	_, err = p.Write(append(line, '\n'))
	return err
}

// refuse answers with a failure.Code or a failure.NoFont.
func (p pipe) refuse(err error) error {
	if missing, is := errors.AsType[failure.NoFont](err); is {
		return p.send(answer{Failure: failure.Character, Missing: missing})
	}
	code := failure.Broken
	errors.As(err, &code)
	return p.send(answer{Failure: code})
}

// receiveRequest takes a line of any length from the parent: an extract may have many pages.
func (p pipe) receiveRequest() (q request, err error) {
	line, err := p.ReadBytes('\n')
	if err != nil {
		return q, err
	}
	err = json.Unmarshal(line, &q)
	return q, err
}

// receiveAnswer takes no more than maxLine from a child, which may say anything.
func (p pipe) receiveAnswer() (a answer, err error) {
	line, err := p.ReadSlice('\n')
	if err != nil {
		return a, err
	}
	err = json.Unmarshal(line, &a)
	return a, err
}

// A result sends what is written to it to the parent.
type result struct{ pipe }

func (r result) Write(b []byte) (int, error) {
	if len(b) == 0 {
		return 0, nil
	}
	if err := r.send(answer{Part: len(b)}); err != nil {
		return 0, err
	}
	return r.pipe.Write(b)
}
