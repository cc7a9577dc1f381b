package ipp

import (
	"bufio"
	"bytes"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"encoding/binary"
	"errors"
	"io"
	nethttp "net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/OpenPrinting/goipp"

	"printq/http/nodetest"
	"printq/queue"
)

// A encoded builds messages that no encoder would make.
type encoded struct{ bytes.Buffer }

// begin returns a message with its header and the two attributes that must come first.
func begin(op goipp.Op) *encoded {
	w := new(encoded)
	w.Write([]byte{2, 0})
	binary.Write(&w.Buffer, binary.BigEndian, uint16(op))
	w.Write([]byte{0, 0, 0, 7})
	return w.tag(goipp.TagOperationGroup).
		value(goipp.TagCharset, "attributes-charset", "utf-8").
		value(goipp.TagLanguage, "attributes-natural-language", "en")
}

func (w *encoded) tag(t goipp.Tag) *encoded {
	w.WriteByte(byte(t))
	return w
}

func (w *encoded) value(t goipp.Tag, name, value string) *encoded {
	w.tag(t)
	for _, s := range []string{name, value} {
		binary.Write(&w.Buffer, binary.BigEndian, uint16(len(s)))
		w.WriteString(s)
	}
	return w
}

func (w *encoded) target() *encoded {
	return w.value(goipp.TagURI, "printer-uri", "ipp://a/ipp/print/office")
}

func (w *encoded) times(n int, f func(*encoded)) *encoded {
	for range n {
		f(w)
	}
	return w
}

func (w *encoded) end() []byte { return w.tag(goipp.TagEnd).Bytes() }

// deep returns a Print-Job with collections nested n deep.
func deep(n int) *encoded {
	w := begin(goipp.OpPrintJob).target().tag(goipp.TagJobGroup).value(goipp.TagBeginCollection, "media-col", "")
	w.times(n-1, func(w *encoded) {
		w.value(goipp.TagMemberName, "", "media-size").value(goipp.TagBeginCollection, "", "")
	})
	return w.times(n, func(w *encoded) { w.value(goipp.TagEndCollection, "", "") })
}

func TestMalformedMessages(t *testing.T) {
	get := func() *encoded { return begin(goipp.OpGetPrinterAttributes) }
	whole := get().target().end()
	for _, c := range []struct {
		name string
		raw  []byte
		want goipp.Status
	}{
		{"good", whole, goipp.StatusOk},
		{"empty", nil, goipp.StatusErrorBadRequest},
		{"truncated header", whole[:5], goipp.StatusErrorBadRequest},
		{"header only", whole[:8], goipp.StatusErrorBadRequest},
		{"truncated attribute", whole[:30], goipp.StatusErrorBadRequest},
		{"no end tag", whole[:len(whole)-1], goipp.StatusErrorBadRequest},
		{"version 0.0", append([]byte{0, 0}, whole[2:]...), goipp.StatusErrorVersionNotSupported},
		{"version 3.0", append([]byte{3, 0}, whole[2:]...), goipp.StatusErrorVersionNotSupported},
		{"version 1.0", append([]byte{1, 0}, whole[2:]...), goipp.StatusOk},
		{"version 2.9", append([]byte{2, 9}, whole[2:]...), goipp.StatusOk},
		{"request-id 0", append([]byte{2, 0, 0, 0xb, 0, 0, 0, 0}, whole[8:]...), goipp.StatusErrorBadRequest},
		{"no groups", append(bytes.Clone(whole[:8]), 3), goipp.StatusErrorBadRequest},
		{"no target", get().end(), goipp.StatusErrorBadRequest},
		{"no operation group", append(append(bytes.Clone(whole[:8]), 2), whole[9:]...), goipp.StatusErrorBadRequest},
		{"operation group twice", get().target().tag(goipp.TagOperationGroup).end(), goipp.StatusOk},
		{"groups out of order", get().target().tag(goipp.TagPrinterGroup).target().tag(goipp.TagJobGroup).target().end(), goipp.StatusErrorBadRequest},
		{"unknown group last", get().target().tag(0x0f).end(), goipp.StatusOk},
		{"too many groups", get().target().times(1024, func(w *encoded) { w.tag(goipp.TagSubscriptionGroup) }).end(), goipp.StatusErrorRequestEntity},
		{"group tag 0", get().target().tag(0).end(), goipp.StatusErrorBadRequest},
		{"attribute twice", get().target().target().end(), goipp.StatusOk},
		{"target in the wrong group", get().tag(goipp.TagJobGroup).target().end(), goipp.StatusErrorBadRequest},
		{"target of the wrong syntax", get().value(goipp.TagInteger, "printer-uri", "abcd").end(), goipp.StatusErrorBadRequest},
		{"target with two values", get().target().value(goipp.TagURI, "", "ipp://a/").end(), goipp.StatusOk},
		{"value without a name", get().tag(goipp.TagJobGroup).value(goipp.TagKeyword, "", "x").end(), goipp.StatusErrorBadRequest},
		{"not UTF-8", get().target().value(goipp.TagName, "requesting-user-name", "J\xf6rg").end(), goipp.StatusOk},
		{"name not UTF-8", get().target().value(goipp.TagName, "\xff", "a").end(), goipp.StatusOk},
		{"latin-1", append(bytes.Clone(whole[:8]), new(encoded).tag(1).value(goipp.TagCharset, "attributes-charset", "iso-8859-1").
			value(goipp.TagLanguage, "attributes-natural-language", "en").target().end()...), goipp.StatusErrorCharset},
		{"name too long", get().target().value(goipp.TagName, "requesting-user-name", strings.Repeat("a", 256)).end(), goipp.StatusOk},
		{"uri too long", get().value(goipp.TagURI, "printer-uri", strings.Repeat("a", 1<<15)).end(), goipp.StatusErrorRequestValue},
		{"integer of 3 bytes", get().target().value(goipp.TagInteger, "limit", "abc").end(), goipp.StatusErrorBadRequest},
		{"truncated extension tag", get().target().value(goipp.TagExtension, "x", "a").end(), goipp.StatusErrorBadRequest},
		{"too many attributes", get().target().times(600, func(w *encoded) {
			w.value(goipp.TagBeginCollection, "x", "").value(goipp.TagMemberName, "", "y").value(goipp.TagInteger, "", "abcd").value(goipp.TagEndCollection, "", "")
		}).end(), goipp.StatusErrorRequestEntity},
		{"too many bytes", get().target().times(70, func(w *encoded) { w.value(goipp.TagText, "message", strings.Repeat("a", 1000)) }).end(), goipp.StatusErrorRequestEntity},
		{"nested as deep as allowed", append(deep(8).end(), "pages"...), goipp.StatusOkIgnoredOrSubstituted},
		{"nested too deep", deep(9).end(), goipp.StatusErrorRequestEntity},
		{"nested 9000 deep", begin(goipp.OpPrintJob).target().times(9000, func(w *encoded) { w.value(goipp.TagBeginCollection, "", "") }).end(), goipp.StatusErrorRequestEntity},
		{"collection not closed", get().target().value(goipp.TagBeginCollection, "x", "").end(), goipp.StatusErrorBadRequest},
		{"collection that did not begin", get().target().value(goipp.TagEndCollection, "", "").end(), goipp.StatusErrorBadRequest},
		{"member outside a collection", get().target().value(goipp.TagMemberName, "", "x").end(), goipp.StatusErrorBadRequest},
		{"largest value that can be sent back", append(begin(goipp.OpPrintJob).target().tag(goipp.TagJobGroup).
			value(goipp.TagReservedString, "sides", strings.Repeat("a", 1<<15-1)).end(), "pages"...), goipp.StatusOkIgnoredOrSubstituted},
		{"value too long to be sent back", begin(goipp.OpPrintJob).target().tag(goipp.TagJobGroup).
			value(goipp.TagReservedString, "sides", strings.Repeat("a", 1<<15)).end(), goipp.StatusErrorRequestValue},
		{"member without a value", get().target().value(goipp.TagBeginCollection, "x", "").value(goipp.TagMemberName, "", "y").
			value(goipp.TagEndCollection, "", "").end(), goipp.StatusErrorBadRequest},
	} {
		t.Run(c.name, func(t *testing.T) {
			m, _ := postRaw(t, handler(t, newNode("office")), c.raw)
			wantStatus(t, m, c.want)
			if len(c.raw) >= 8 && m.RequestID != binary.BigEndian.Uint32(c.raw[4:]) {
				t.Errorf("request-id of the response is %d, want the request's", m.RequestID)
			}
			if v := m.Version; v.Major() != 1 && v.Major() != 2 || v > goipp.MakeVersion(2, 2) {
				t.Errorf("version of the response is %v, want 1.x or 2.0 to 2.2", v)
			}
		})
	}
}

func compress(t *testing.T, to func(io.Writer) io.WriteCloser, text string) string {
	t.Helper()
	var b bytes.Buffer
	w := to(&b)
	io.WriteString(w, text)
	w.Close()
	return b.String()
}

func TestDocumentFormats(t *testing.T) {
	const pages = "one\n\ftwo\n"
	gz := compress(t, func(w io.Writer) io.WriteCloser { return gzip.NewWriter(w) }, pages)
	raw := compress(t, func(w io.Writer) io.WriteCloser { f, _ := flate.NewWriter(w, 9); return f }, pages)
	wrapped := compress(t, func(w io.Writer) io.WriteCloser { return zlib.NewWriter(w) }, pages)
	bomb := compress(t, func(w io.Writer) io.WriteCloser { return gzip.NewWriter(w) }, strings.Repeat("\x00", 2<<20))
	compressedBy := func(v string) goipp.Attribute { return keywords("compression", v) }
	for _, c := range []struct {
		name, document string
		attrs          goipp.Attributes
		want           goipp.Status
	}{
		{"plain", pages, nil, goipp.StatusOk},
		{"text", pages, goipp.Attributes{mimeTypes("document-format", "text/plain;charset=utf-8")}, goipp.StatusOk},
		{"none", pages, goipp.Attributes{compressedBy("none")}, goipp.StatusOk},
		{"gzip", gz, goipp.Attributes{compressedBy("gzip")}, goipp.StatusOk},
		{"deflate", raw, goipp.Attributes{compressedBy("deflate")}, goipp.StatusOk},
		{"deflate with zlib's header", wrapped, goipp.Attributes{compressedBy("deflate")}, goipp.StatusOk},
		{"empty", "", nil, goipp.StatusErrorBadRequest},
		{"too large", strings.Repeat("a", 1<<20+1), nil, goipp.StatusErrorRequestEntity},
		{"bomb", bomb, goipp.Attributes{compressedBy("gzip")}, goipp.StatusErrorRequestEntity},
		{"not gzip", pages + pages, goipp.Attributes{compressedBy("gzip")}, goipp.StatusErrorCompressionError},
		{"gzip cut short", gz[:len(gz)-3], goipp.Attributes{compressedBy("gzip")}, goipp.StatusErrorBadRequest},
		{"damaged gzip", gz[:len(gz)-5] + "xxxxx", goipp.Attributes{compressedBy("gzip")}, goipp.StatusErrorCompressionError},
		{"data after the end of deflate", raw + "more", goipp.Attributes{compressedBy("deflate")}, goipp.StatusErrorCompressionError},
		{"unknown compression", pages, goipp.Attributes{compressedBy("compress")}, goipp.StatusErrorCompressionNotSupported},
		{"unknown format", pages, goipp.Attributes{mimeTypes("document-format", "video/mp4")}, goipp.StatusErrorDocumentFormatNotSupported},
		{"format of the wrong syntax", pages, goipp.Attributes{integers("document-format", 1)}, goipp.StatusErrorBadRequest},
	} {
		t.Run(c.name, func(t *testing.T) {
			n := newNode("office")
			h, err := New(Options{Node: n, Access: nodetest.Open(n), MaxDocument: 1 << 20})
			if err != nil {
				t.Fatal(err)
			}
			wantStatus(t, send(t, h, goipp.OpPrintJob, "office", c.document, c.attrs...), c.want)
			switch {
			case c.want != goipp.StatusOk && len(jobs(n)) > 0:
				t.Errorf("a refused document was printed as job %v", jobs(n)[0])
			case c.want == goipp.StatusOk && (string(n.Document(1)) != pages || jobs(n)[0].Pages != 2 || jobs(n)[0].Format != "text/plain"):
				t.Errorf("job %v prints %q, want two pages of text/plain", jobs(n)[0], n.Document(1))
			}
		})
	}
}

// A request whose body ends in an error makes no job.
func TestInterruptedBody(t *testing.T) {
	raw, _ := message(goipp.OpPrintJob, "office").EncodeBytes()
	for _, c := range []struct {
		at   int
		err  error
		want goipp.Status
	}{
		{20, os.ErrDeadlineExceeded, goipp.StatusErrorTimeout},
		{20, io.ErrUnexpectedEOF, goipp.StatusErrorBadRequest},
		{len(raw), os.ErrDeadlineExceeded, goipp.StatusErrorTimeout},
		{len(raw), errors.New("connection reset"), goipp.StatusErrorBadRequest},
	} {
		n := newNode("office")
		body := io.MultiReader(bytes.NewReader(raw[:c.at]), iotest.ErrReader(c.err))
		w := httptest.NewRecorder()
		handler(t, n).ServeHTTP(w, httptest.NewRequest(nethttp.MethodPost, "/", body))
		var m goipp.Message
		if err := m.Decode(w.Body); err != nil {
			t.Fatal(err)
		}
		wantStatus(t, &m, c.want)
		if len(jobs(n)) > 0 {
			t.Errorf("an interrupted request made job %v", jobs(n)[0])
		}
	}
}

// FuzzScan checks that scan accepts only complete messages, and ends where goipp's decoder does.
func FuzzScan(f *testing.F) {
	f.Add(begin(goipp.OpGetPrinterAttributes).target().end())
	f.Add(append(deep(8).end(), "pages"...))
	f.Add(append(begin(goipp.OpGetJobs).value(goipp.TagExtension, "x", "\x00\x00\x00\x01a").end(), 3, 3))
	f.Fuzz(func(t *testing.T, in []byte) {
		r := bufio.NewReader(bytes.NewReader(in))
		raw, err := scan(r)
		if len(raw) > maxMessage || !bytes.HasPrefix(in, raw) {
			t.Fatalf("scan returned %d bytes that do not begin the input", len(raw))
		}
		if err != nil {
			return
		}
		rest, _ := io.ReadAll(r)
		if len(raw)+len(rest) != len(in) {
			t.Errorf("scan read %d bytes and left %d, of %d", len(raw), len(rest), len(in))
		}
		whole := bytes.NewReader(in)
		var m goipp.Message
		if m.Decode(whole) == nil && len(in)-whole.Len() != len(raw) {
			t.Errorf("scan ends at byte %d, goipp at %d", len(raw), len(in)-whole.Len())
		}
	})
}

// FuzzServe checks that every input is answered by a message with the request's id, without an internal error, and makes at
// most one job.
func FuzzServe(f *testing.F) {
	for _, op := range []goipp.Op{
		goipp.OpPrintJob, goipp.OpValidateJob, goipp.OpGetJobs, goipp.OpGetJobAttributes, goipp.OpGetPrinterAttributes, goipp.OpCancelJobs,
		goipp.OpCreateJob, goipp.OpSendDocument, goipp.OpSetJobAttributes, goipp.OpCupsMoveJob, goipp.OpCupsGetDocument, goipp.OpCupsGetPrinters,
		goipp.OpCloseJob, goipp.OpSetPrinterAttributes, goipp.OpGetPrinterSupportedValues, goipp.OpIdentifyPrinter, goipp.OpGetDocuments,
		goipp.OpGetDocumentAttributes, goipp.OpSetDocumentAttributes, goipp.OpCreatePrinterSubscriptions, goipp.OpCreateJobSubscriptions,
		goipp.OpGetSubscriptionAttributes, goipp.OpGetSubscriptions, goipp.OpRenewSubscription, goipp.OpCancelSubscription,
		goipp.OpGetNotifications, goipp.OpScheduleJobAfter, goipp.OpResumeJob,
	} {
		m := message(op, "office", integers("job-id", 1), boolean("last-document", true), keywords("requested-attributes", "all"))
		m.Operation = append(m.Operation, integers("document-number", 1), integers("notify-subscription-ids", 1), integers("notify-subscription-id", 1))
		m.Job = goipp.Attributes{
			integers("copies", 2), keywords("sides", "one-sided"), collections("media-col", defaultSizes[0].collection(laserMargins)),
			rangeOfInteger("page-ranges", 1, 2),
		}
		m.Printer = goipp.Attributes{textValues("printer-info", "x"), keywords("media-default", "iso_a4_210x297mm")}
		m.Subscription = goipp.Attributes{keywords("notify-events", "job-completed"), keywords("notify-pull-method", "ippget")}
		m.Document = goipp.Attributes{names("document-name", "x")}
		raw, err := m.EncodeBytes()
		if err != nil {
			f.Fatal(err)
		}
		f.Add(append(raw, "one\n\ftwo"...))
	}
	f.Add(deep(12).end())
	f.Fuzz(func(t *testing.T, raw []byte) {
		n := newNode("office")
		h := handler(t, n)
		ask(t, h, goipp.OpCreatePrinterSubscriptions, "office")
		ask(t, h, goipp.OpCreateJob, "office")
		send(t, h, goipp.OpSendDocument, "office", "1", integers("job-id", 1), boolean("last-document", false))
		n.AddJobs("office", "ann", queue.Completed)
		m, _ := postRaw(t, h, raw)
		if len(raw) >= headerLen && m.RequestID != binary.BigEndian.Uint32(raw[4:]) {
			t.Errorf("request-id of the response is %d, want the request's", m.RequestID)
		}
		if find(m.Operation, "attributes-charset") == nil {
			t.Error("the response has no attributes-charset")
		}
		if goipp.Status(m.Code) == goipp.StatusErrorInternal {
			t.Error("the response is server-error-internal-error")
		}
		if made := len(jobs(n)) - 2; made > 1 {
			t.Errorf("one request made %d jobs", made)
		}
	})
}
