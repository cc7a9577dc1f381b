package raw

import (
	"bufio"
	"bytes"
	"io"
	"slices"
	"strings"
	"time"

	"printq/http/intake"
	"printq/printer/document"
	"printq/printer/language"
)

// A session divides what a client sends into questions and jobs.
type session struct {
	r      *bufio.Reader // its source keeps returning its first error
	w      io.Writer
	end    End
	status func() status // of the printer, now
	known  status        // when the session began
	// idle is told when the session begins and ceases to wait between jobs.
	idle func(bool)
	// awaitMemory is called before more than intake.SmallJob bytes of a job are read.
	awaitMemory func() error
	finder      jobFinder
	// mayRest sets whether the client may be silent for BetweenJobs, instead of Options.IdleTimeout.
	mayRest func(bool)
	within  func(time.Duration, func()) (timedOut bool) // see tcpserver.Conn.Within

	batch *batch
	// paused is set if the latest job has ended because the client was silent, and staysOpen if an earlier job has.
	paused, staysOpen bool
	// language is that of the first job, if it began with a command and the connection was divided after it. Libraries initialize
	// the printer only once, so a later job may begin with text. Such a job resumes the language, and keeps its commands.
	language               string
	beganWithText, resumes bool

	memory   document.LabelMemory
	spread   bool     // its jobs may have gone to several devices: of a pool, or after a redirect or an edit
	storing  []uint64 // its jobs that store objects, until they are known to have reached the device
	jobs     int
	answered bool
	writeErr error
	// heldUp is set if the server has left data unread for a while. A reset may then mean that the rest was discarded.
	heldUp bool
	// arrival stands for the first job of a connection that had to wait for memory; nil: none.
	arrival *unstoredJob
}

// fillers print nothing by themselves. Clients send them around questions and after jobs.
var fillers = []string{
	"\r", "\n", " ", "\x00", "\x1a", "\x1b@", "\x1b=\x01", "}$", "<xpml></page></xpml>", "<xpml><end/></xpml>",
}

// nextJob answers questions until a job begins. It returns the job's document and its name, if it has one, or io.EOF.
func (s *session) nextJob() (body io.Reader, name string, err error) {
	kept, err := s.awaitJob()
	if err != nil {
		return nil, "", err
	}
	p, err := readPreamble(s.r, s.w)
	if err != nil {
		return nil, "", err
	}
	if !p.prints && (len(kept) == 0 || len(p.kept) > 0 || s.answered || s.jobs > 0) {
		return nil, "", io.EOF
	}
	s.jobs++
	s.paused = false
	kept = slices.Concat(kept, p.kept)
	s.beganWithText = document.BeginsWithText(slices.Concat(kept, arrived(s.r, maxLine)))
	s.resumes = s.beganWithText && s.language != ""
	j := s.newJobReader(kept)
	body = io.MultiReader(bytes.NewReader(j.kept), &pausingReader{j, intake.SmallJob, s.awaitMemory})
	if s.end == EndAtLabel || s.staysOpen && !s.receipts() {
		if now := s.status(); !s.batch.isOpen() { // a batch stays on one device
			s.spread = s.spread || now.pool || now.device != s.known.device || s.storedElsewhere()
		}
		body = &poolReader{job: j, body: body}
	}
	return body, p.name, nil
}

// noteFormat takes the format of the job that was read last.
func (s *session) noteFormat(format string) {
	divisible := language.Of(format).Paper == language.Receipts || format == document.ZPL && s.end == ""
	if s.jobs == 1 && (!s.beganWithText && divisible || document.HasLabelLines(format)) {
		s.language = format
	}
}

// awaitJob reads questions and fillers, and returns the fillers that belong to the next job.
func (s *session) awaitJob() (kept []byte, err error) {
	for lineEnds := false; len(kept) < maxPreamble; {
		s.idle(true)
		began := time.Now()
		_, err := s.r.Peek(1)
		s.idle(false)
		if err != nil {
			return kept, ignoreEOF(err)
		}
		if time.Since(began) > longPause { // the server has caught up with the client
			s.heldUp, s.arrival = false, nil
		}
		if q, asked := peekQuestion(s.r, s.known); q != nil {
			s.answer(q, asked)
			_, _ = s.r.Discard(len(asked))
			// A client may repeat the same fillers before each of its questions all day.
			if kept, lineEnds = bytes.TrimSpace(kept), asked[0] > ' '; bytes.Equal(kept[:len(kept)/2], kept[len(kept)/2:]) {
				kept = kept[:len(kept)/2]
			}
			continue
		}
		i := slices.IndexFunc(fillers, func(f string) bool { return continues(s.r, f) })
		if i < 0 {
			break
		}
		_, _ = s.r.Discard(len(fillers[i]))
		if lineEnds = lineEnds && strings.Contains("\r\n", fillers[i]); !lineEnds {
			kept = append(kept, fillers[i]...)
		}
	}
	return kept, nil
}

// answer answers a question. A client need not read answers, so a failure does not end the session.
func (s *session) answer(q *question, asked string) {
	s.answered = true
	s.mayRest(false)
	if s.writeErr == nil {
		_, s.writeErr = io.WriteString(s.w, q.answer(s.status(), asked[len(q.begins):]))
	}
}

// receipts reports whether the port is known to be one of a receipt printer.
func (s *session) receipts() bool { return s.end == EndAtCut || s.known.speaks(document.ESCPOS) }

// continues is like startsWith, but leaves an error to the next read.
func continues(r *bufio.Reader, text string) bool {
	is, _ := startsWith(r, text)
	return is
}

// arrived returns up to n of the next bytes without waiting.
func arrived(r *bufio.Reader, n int) []byte {
	p, _ := r.Peek(min(n, r.Buffered()))
	return p
}
