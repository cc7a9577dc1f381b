package emulator

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// reply formats a message of the printer: lines that end with CR LF, and then a form feed (chapter 7, "Response
// Syntax").
func reply(head string, lines ...string) string {
	return "@PJL " + strings.Join(append([]string{head}, lines...), "\r\n") + "\r\n\f"
}

func unsolicited(what string, lines ...string) string { return reply("USTATUS "+what, lines...) }

// lines returns the status as INFO STATUS and USTATUS DEVICE report it.
func (s Status) lines() []string {
	return []string{
		fmt.Sprintf("CODE=%d", s.Code),
		fmt.Sprintf("DISPLAY=%q", s.Display),
		"ONLINE=" + strings.ToUpper(fmt.Sprint(s.Online)),
	}
}

// configuration returns the answer to INFO CONFIG.
func (o Options) configuration() []string {
	switch {
	case o.Configuration != nil:
		return o.Configuration
	case o.Languages == nil:
		return []string{`"?"`}
	}
	lines := []string{fmt.Sprintf("LANGUAGES [%d ENUMERATED]", len(o.Languages))}
	for _, l := range o.Languages {
		lines = append(lines, "\t"+l)
	}
	return lines
}

// pageCount returns the answer to INFO PAGECOUNT.
func (o Options) pageCount(n int) string {
	switch {
	case o.NoPageCount:
		return `"?"`
	case o.BareCount:
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("PAGECOUNT=%d", n)
}

func (s *session) answer(head string, lines ...string) { s.say(reply(head, lines...)) }

// report sends an unsolicited status if the host asked for this kind.
func (s *session) report(kind string, lines ...string) {
	s.p.mu.Lock()
	defer s.p.mu.Unlock()
	s.reportLocked(kind, lines)
}

// reportAfterPaper is like report, once the sheets that are under way have come out. It does not wait for that.
func (s *session) reportAfterPaper(kind string, lines ...string) {
	s.p.mu.Lock()
	defer s.p.mu.Unlock()
	s.p.afterPaper(func() { s.reportLocked(kind, lines) })
}

func (s *session) reportLocked(kind string, lines []string) {
	if s.pjl.status[kind] != "OFF" {
		s.sayLocked(unsolicited(kind, lines...))
	}
}

// complain reports an error in PJL if the host asked for that with USTATUS DEVICE=VERBOSE.
func (s *session) complain(code int, display string) {
	s.p.mu.Lock()
	defer s.p.mu.Unlock()
	if s.pjl.status["DEVICE"] == "VERBOSE" {
		s.sayLocked(unsolicited("DEVICE", Status{code, display, true}.lines()...))
	}
}

// unknown handles a command that the printer does not know. The manual says that it is ignored (20002). Newer models,
// such as LaserJet 5200 and 5550, answer with two lines and no form feed.
func (s *session) unknown(c command) {
	if s.p.options.SaysUnknown {
		s.say(c.line + "\r\n?\r\n")
	}
	s.complain(20002, "UNSUPPORTED COMMAND")
}

// ustatus carries out USTATUS variable = value.
func (s *session) ustatus(c command) {
	o := &s.p.options
	for name, value := range c.options {
		if o.NoStatus || o.NoPageStatus && name == "PAGE" || !s.subscribe(name, value) {
			s.unknown(c)
			return
		}
	}
}

// subscribe sets which unsolicited status the host gets. It reports whether the printer knows the variable.
func (s *session) subscribe(name string, value option) bool {
	s.p.mu.Lock()
	defer s.p.mu.Unlock()
	to := strings.ToUpper(value.text)
	switch {
	case name == "TIMED":
		seconds := command{options: map[string]option{name: value}}.number(name, 0)
		if seconds != 0 && (seconds < 5 || seconds > 300) {
			return true // out of range, and ignored
		}
		s.pjl.timed = time.Duration(seconds) * time.Second
		s.signal()
		return true
	case s.pjl.status[name] == "":
		return false
	case to == "ON", to == "OFF", to == "VERBOSE" && name == "DEVICE":
		s.pjl.status[name] = to
	}
	return true
}

func (s *session) statusOff() {
	s.p.mu.Lock()
	defer s.p.mu.Unlock()
	for name := range s.pjl.status {
		s.pjl.status[name] = "OFF"
	}
	s.pjl.timed = 0
}

// assign carries out SET and DEFAULT. INQUIRE returns the values, which do not change what is printed.
func (s *session) assign(c command) {
	for name, value := range c.options {
		s.pjl.set[name] = strings.ToUpper(value.text)
	}
}

// inquire carries out INQUIRE. It answers "?" for an unknown variable.
func (s *session) inquire(c command) {
	for name := range c.options {
		if name == "LPARM" || name == "IPARM" {
			continue // names the language that the variable belongs to
		}
		value, ok := s.pjl.set[name]
		if !ok {
			value = `"?"`
		}
		s.answer(c.name+" "+c.words, value)
	}
}

// info carries out INFO category (chapter 7).
func (s *session) info(c command) {
	category := strings.ToUpper(strings.TrimSpace(c.words))
	var lines []string
	switch category {
	case "ID":
		lines = []string{fmt.Sprintf("%q", cmp.Or(s.p.options.ID, "EMULATOR"))}
	case "PAGECOUNT":
		lines = []string{s.p.options.pageCount(s.p.PageCount())}
	case "STATUS":
		lines = s.p.Status().lines()
	case "CONFIG":
		lines = s.p.options.configuration()
	case "VARIABLES":
		for _, name := range slices.Sorted(maps.Keys(s.pjl.set)) {
			lines = append(lines, fmt.Sprintf("%s=%s [1 ENUMERATED]", name, s.pjl.set[name]), "\t"+s.pjl.set[name])
		}
	case "USTATUS":
		lines = s.variables()
	default:
		lines = []string{`"?"`}
	}
	s.answer("INFO "+category, lines...)
}

// variables returns the answer to INFO USTATUS: each kind of unsolicited status with its current and its possible
// values.
func (s *session) variables() []string {
	s.p.mu.Lock()
	defer s.p.mu.Unlock()
	if s.p.options.NoStatus {
		return []string{`"?"`}
	}
	lines := []string{"DEVICE=" + s.pjl.status["DEVICE"] + " [3 ENUMERATED]", "\tOFF", "\tON", "\tVERBOSE"}
	lines = append(lines, "JOB="+s.pjl.status["JOB"]+" [2 ENUMERATED]", "\tOFF", "\tON")
	if !s.p.options.NoPageStatus {
		lines = append(lines, "PAGE="+s.pjl.status["PAGE"]+" [2 ENUMERATED]", "\tOFF", "\tON")
	}
	return append(lines, fmt.Sprintf("TIMED=%d [2 RANGE]", s.pjl.timed/time.Second), "\t5", "\t300")
}

// sayNow sends what text returns. It calls text with mu held.
func (s *session) sayNow(text func() string) {
	s.p.mu.Lock()
	defer s.p.mu.Unlock()
	s.sayLocked(text())
}

// hostStatus returns the answer to ~HS (ZPL II Programming Guide), if there is one. Its arguments are the formats in the buffer, the labels
// that are left of the batch, and whether a format is incomplete. mu must be held.
func (p *JetDirect) hostStatus(formats, labels int, partial bool) string {
	if p.options.SilentWhenStopped && (p.noPaper || p.coverOpen) {
		return ""
	}
	return fmt.Sprintf("\x02030,%d,%d,1245,%03d,0,0,%d,000,0,0,0\x03\r\n\x02000,0,%d,0,1,%s,4,%d,%08d,1,000\x03\r\n\x021234,0\x03\r\n",
		bit(p.noPaper), bit(p.stopped()), formats, bit(partial), bit(p.coverOpen), cmp.Or(p.options.PrintMode, "2"), bit(p.thermal != nil && p.thermal.waiting), labels)
}

// errorStatus returns the answer to ~HQES, if there is one. mu must be held.
func (p *JetDirect) errorStatus() string {
	if p.options.NoErrorStatus {
		return ""
	}
	bits := bit(p.noPaper) | bit(p.coverOpen)<<2
	return fmt.Sprintf("\x02\r\n  PRINTER STATUS\r\n   ERRORS:   %d 00000000 %08X\r\n   WARNINGS: 0 00000000 00000000\r\n\x03", bit(bits != 0), bits)
}

func bit(set bool) int {
	if set {
		return 1
	}
	return 0
}
