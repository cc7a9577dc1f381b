// Package failure lists the reasons why a page cannot be drawn. It is separate from package render, so that code that only
// reports a failure does not depend on PDFium.
package failure

import (
	"fmt"
	"strconv"

	"printq/queue"
)

// A Code says why a page cannot be drawn. Its value is a code for programs, and its text is for people.
type Code string

// The failures.
const (
	Unknown  Code = "document-unknown" // it is no PDF, JPEG, PNG, TIFF or text
	Damaged  Code = "document-damaged"
	Locked   Code = "document-locked" // it needs a password
	Form     Code = "document-form"   // an XFA form, whose only page says "Please wait…"
	NoPage   Code = "no-such-page"    // the document has fewer pages
	TooLarge Code = "page-too-large"  // it takes more memory than a renderer may have
	TooLong  Code = "text-too-long"
	TooSlow  Code = "page-too-slow"   // it takes more time
	Broken   Code = "renderer-broken" // the renderer ended or cannot start, for a reason of its own
)

// Error returns the same sentence that people get about a job that is held for the failure.
func (f Code) Error() string { return queue.Failure(string(f)) }

// Character is the code of a NoFont.
const Character = "character-unknown"

// A NoFont says that there is no font for a letter on a page of a text or a PDF. The letter is U+FFFD if a PDF does not say
// which one it means.
type NoFont struct {
	Letter rune
	Page   int
}

// Values returns those of [queue.Failure].
func (f NoFont) Values() []string {
	return []string{strconv.Itoa(f.Page), fmt.Sprintf("%#U", f.Letter)}
}

func (f NoFont) Error() string { return queue.Failure(Character, f.Values()...) }
