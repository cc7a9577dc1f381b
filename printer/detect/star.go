package detect

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"regexp"
	"strings"
	"time"

	"printq/printer/codec/star"
)

// Many of Star's printers have no SNMP agent, but name their model in the Star Discovery Protocol. Star has not published its
// format, so this follows what owners have recorded of a TSP143IIILAN and an mC-Print3.
const (
	starMagic   = "STR_BCAST\x00\x00\x00\x00\x00\x00\x00"
	starRequest = starMagic + "RQ1.0.0\x00\x00\x1c\x64\x31"
	// The offsets of the fields of the device ID in the answer. They are padded with zeros.
	starMaker, starCommands, starModel, starClass = 0x8c, 0xac, 0xcc, 0x10c
)

// starTimeout is how long a host has to show that it is a Star printer.
const starTimeout = 500 * time.Millisecond

// askStar learns the device ID of a Star printer, and reports whether the host has answered.
func (s *survey) askStar(ctx context.Context) bool {
	conn, err := s.policy.Dialer(connectTimeout).DialContext(ctx, "udp", s.at(s.ports.Star))
	if err != nil {
		return false
	}
	defer conn.Close()
	answer := make([]byte, 1024)
	field := func(from, to int) string { return strings.Trim(string(answer[from:to]), "\x00") }
	for range 2 {
		_ = conn.SetDeadline(time.Now().Add(starTimeout))
		_, _ = conn.Write([]byte(starRequest)) // after an error, no answer comes
		if n, _ := conn.Read(answer); n >= starClass && strings.HasPrefix(string(answer), starMagic) {
			s.id = parseDeviceID("MFG:" + field(starMaker, starCommands) + ";CMD:" + field(starCommands, starModel) + ";MDL:" + field(starModel, starClass))
			s.model = s.id.name()
			s.name = byStar + s.model
			s.note(fmt.Sprintf("Star discovery on port %d", s.ports.Star), s.model)
			return true
		}
	}
	return false
}

// starText matches a model text that implies Star's own commands. A Line Mode model can be switched to ESC/POS, so its text must
// name the emulation, as in "Star TSP654 (STR_T-001)".
var starText = regexp.MustCompile(`(?i)^(Star\b.*\(STR[_-].*|(Star\b.*\b(TSP1\d\d|mC-Print|mPOP)|mC-Print)\w*)$`)

// recognizeStar uses the model text of the SNMP agent, if the printer has listed no language and has no IPP.
func (s *survey) recognizeStar() {
	if text := cmp.Or(s.model, s.system); len(s.speaks().commands) == 0 && len(s.queues) == 0 && starText.MatchString(text) {
		s.id = deviceID{maker: "Star", model: text, commands: []string{"STAR"}}
	}
}

var starVersion = regexp.MustCompile(`\x1b#\*,?([ -~]+?)Ver`)

// listenForStar needs only the raw port, because an agent may not use the discovery port by default. Star's network interfaces send their
// status to each new client. Only a printer that has done so is asked for its model.
func (s *survey) listenForStar(raw net.Conn) {
	_ = raw.SetDeadline(time.Now().Add(starTimeout))
	defer raw.SetDeadline(time.Time{})
	if !star.BeginsWithStatus(raw) {
		return
	}
	_ = raw.SetDeadline(time.Now().Add(queryTimeout / 2))
	_, _ = io.WriteString(raw, star.AskVersion) // after an error, no answer comes
	s.id = deviceID{maker: "Star", model: cmp.Or(s.id.model, "printer"), commands: []string{"STAR"}}
	for lines := bufio.NewScanner(io.LimitReader(raw, maxAnswers)); lines.Scan(); {
		if m := starVersion.FindStringSubmatch(lines.Text()); m != nil {
			s.id.model = clean(m[1], maxText)
			break
		}
	}
	s.model = s.id.name()
	s.note(fmt.Sprintf("Star status on port %d", s.ports.Raw), s.model)
}
