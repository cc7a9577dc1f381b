package emulator

import (
	"bytes"
	"cmp"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A zplReader reads ZPL and Set-Get-Do commands (Zebra, ZPL II Programming Guide). The guide does not say what follows a torn format. This
// printer assumes the worst: everything up to the next ^XZ or ~JX belongs to it, except for commands that begin with a tilde.
type zplReader struct {
	*thermal
	text         []byte // the format so far, or the line outside of one
	inFormat     bool
	binary       int // bytes of an image that are still to read
	caret, tilde byte
	parsing      []*task           // in the order of their arrival
	noRepeat     bool              // ^JZN
	keeps        bool              // ^MCN
	background   []byte            // the fixed texts that earlier labels have left; they precede the format in Page.Data
	vars         map[string]string // below device.user_vars
	speed        string            // from ^PR or media.speed; empty: the printer's own
	memory       zplMemory
}

var sgdCommand = regexp.MustCompile(`! U1 (getvar|setvar) "([^"]*)"(?: "([^"]*)")? *[\r\n]$`)

func (z *zplReader) read(from *session, b byte) {
	switch {
	case z.binary > 0:
		z.text = append(z.text, b)
		z.binary--
	case z.cut("~CC"), z.cut("^CC"):
		z.caret = b
	case z.cut("~CT"), z.cut("^CT"):
		z.tilde = b
	case b == z.caret:
		z.command(from, '^')
	case b == z.tilde:
		z.command(from, '~')
	case b == '^', b == '~': // no longer a prefix
		z.command(from, '?')
	default:
		z.command(from, b)
	}
}

var zplBinary = regexp.MustCompile(`\^GFB,(\d+),\d*,\d*,$`)

// command reads a byte in the default syntax.
func (z *zplReader) command(from *session, b byte) {
	z.text = append(z.text, b)
	z.memory.receive(b)
	o := &z.p.options
	switch {
	case b == ',':
		if m := zplBinary.FindSubmatch(z.text[max(0, len(z.text)-32):]); m != nil {
			z.binary, _ = strconv.Atoi(string(m[1]))
		}
	case z.cut("~HS"):
		if !o.NoStatus {
			from.sayLocked(z.hostStatus())
		}
	case z.cut("~HQES"):
		from.sayLocked(z.p.errorStatus())
	case z.cut("~HI"):
		from.sayLocked("\x02" + cmp.Or(o.ID, "EMULATOR") + ",V75.20.01Z," + strconv.Itoa(cmp.Or(o.Thermal.DotsPerMM, 8)) + ",8192KB\x03\r\n")
	case z.cut("~JX"):
		z.text, z.inFormat = nil, false
	case z.cut("~PP"):
		z.p.offline = true
	case z.cut("~JA"):
		z.text, z.inFormat = nil, false
		z.cancelAll()
	case z.inFormat:
		if z.cut("^HH") {
			z.sayInTurn(from, "\x02  10.0                DARKNESS\r\n  "+z.variable("media.speed")+" IPS             PRINT SPEED\r\n\x03")
		}
		if z.ends("^XZ") {
			z.endFormat()
		}
	case z.ends("^XA"):
		z.text, z.inFormat = z.text[len(z.text)-3:], true
	case b == '\r' || b == '\n':
		if m := sgdCommand.FindStringSubmatch(string(z.text)); m != nil {
			z.setGetDo(from, m[1], m[2], m[3])
		}
		z.text = nil
	}
}

func (z *zplReader) ends(command string) bool {
	at := len(z.text) - len(command)
	return at >= 0 && z.text[at] == command[0] && bytes.EqualFold(z.text[at:], []byte(command))
}

// cut removes a command from the end of the text, and reports whether it was there.
func (z *zplReader) cut(command string) bool {
	found := z.ends(command)
	if found {
		z.text = z.text[:len(z.text)-len(command)]
	}
	return found
}

func (z *zplReader) endFormat() {
	format := zplSplitter{label: z.text}
	z.text, z.inFormat = nil, false
	z.noRepeat = (z.noRepeat || bytes.Contains(format.label, []byte("^JZN"))) && !bytes.Contains(format.label, []byte("^JZY"))
	for _, m := range zplSpeed.FindAllSubmatch(format.label, -1) {
		z.speed = string(m[1]) + ".0"
	}
	late := z.p.options.Thermal.DrawsLate
	lost := z.p.options.Thermal.LostFormats && bytes.Contains(format.label, []byte("^XF"))
	if draw := z.memory.drawing(format.label, late); format.prints() && !lost {
		k := z.printing(slices.Concat(z.background, format.label), format.quantity())
		speed := z.variable("media.speed")
		k.repeats, k.draw = !z.noRepeat, func(p *Page) {
			p.Speed, p.Data = speed, numbered(p.Data, p.Number-1)
			draw(p)
		}
		z.parse(k)
	} else if late && len(z.tasks)+len(z.parsing) > 0 {
		z.parse(&task{command: func() { draw(new(Page)) }})
	} else {
		draw(new(Page))
	}
	z.keepImage(format.label)
}

var zplSpeed = regexp.MustCompile(`\^PR(\d+)`)

var zplFixedText = regexp.MustCompile(`\^FD[^^]*`)

func (z *zplReader) keepImage(format []byte) {
	if i := bytes.LastIndex(format, []byte("^MC")); i >= 0 {
		z.keeps = bytes.HasPrefix(format[i:], []byte("^MCN"))
	}
	if z.keeps {
		z.background = append(z.background, slices.Concat(zplFixedText.FindAll(format, -1)...)...)
	} else {
		z.background = nil
	}
}

// parse adds a task after Thermal.ParseTime.
func (z *zplReader) parse(k *task) {
	wait := z.p.options.Thermal.ParseTime
	if wait == 0 {
		z.add(k)
		return
	}
	z.parsing = append(z.parsing, k)
	z.p.serving.Go(func() {
		time.Sleep(wait)
		z.p.change(func() {
			z.add(z.parsing[0])
			z.parsing = z.parsing[1:]
		})
	})
}

// hostStatus counts a format as buffered until its first label begins. From then on, it counts the labels that have not come out.
func (z *zplReader) hostStatus() string {
	shown := slices.Compact(slices.Concat(z.late, z.tasks))
	formats, labels := len(shown), 0
	if formats > 0 && shown[0].begun {
		formats, labels = formats-1, shown[0].left
		for _, k := range z.late {
			labels += bit(k == shown[0])
		}
	}
	if z.seemsBusy() {
		labels = max(labels, 1)
	}
	return z.p.hostStatus(formats, labels, z.inFormat)
}

const userVars = "device.user_vars."

func (z *zplReader) setGetDo(from *session, verb, name, value string) {
	o := z.p.options.Thermal
	short, isUserVar := strings.CutPrefix(name, userVars)
	_, exists := z.vars[short]
	switch {
	case o.PrintsQueries:
		z.add(z.printing(slices.Clone(z.text), 1))
	case o.Old:
	case verb == "getvar":
		value = z.variable(name)
		if name == "ip.addr" {
			value, _, _ = net.SplitHostPort(from.conn.LocalAddr().String())
		}
		if value = `"` + value + `"`; o.LineEnd {
			value += "\r\n"
		}
		z.answer(from, value)
	case name == "media.speed":
		z.speed = value
	case !isUserVar || o.NoUserVars:
	case short == "create":
		z.create(value)
	case exists:
		z.vars[short] = value
	}
}

// create makes a variable from NAME:TYPE:RANGE:VALUE. It does nothing if the name is taken, or a string is out of range.
func (z *zplReader) create(definition string) {
	parts := strings.Split(definition, ":")
	if len(parts) != 4 || parts[0] == "" || len(parts[0]) > 64 {
		return
	}
	name, least, most := strings.ToLower(strings.ReplaceAll(parts[0], ".", "_")), 0, 1024
	fmt.Sscanf(parts[2], "%d-%d", &least, &most)
	if _, taken := z.vars[name]; !taken && (parts[1] != "STRING" || least <= len(parts[3]) && len(parts[3]) <= most) {
		z.vars[name] = parts[3]
	}
}

func (z *zplReader) variable(name string) string {
	o := z.p.options.Thermal
	short, isUserVar := strings.CutPrefix(name, userVars)
	switch value, exists := z.vars[short]; {
	case isUserVar && exists:
		return value
	case name == "odometer.total_label_count" && !o.NoCount:
		return strconv.Itoa(z.p.shownCount())
	case name == "device.uptime" && !o.NoUptime:
		s := int(time.Since(z.p.started).Seconds())
		return fmt.Sprintf("%02d days %02d hours %02d mins %02d secs", s/86400, s/3600%24, s/60%60, s%60)
	case name == "media.speed":
		return cmp.Or(z.speed, "6.0")
	case name == "ezpl.print_width":
		return "832"
	case name == "zpl.label_length":
		return "1245"
	case name == "ezpl.media_type" && z.p.options.Thermal.Continuous:
		return "continuous"
	case name == "ezpl.media_type":
		return "gap/notch"
	}
	return "?"
}

func (z *zplReader) hangUp() {}

func (z *zplReader) changed() { z.faulted = z.faulted || z.p.noPaper || z.p.coverOpen }
