package lpd

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"

	"printq/internal/texts"
	"printq/printer/device"
)

// clientHost is the host that jobs come from, whichever member sends them.
const clientHost = "printq"

// controlFile returns a control file (RFC 1179 §7) that prints a data file once, unfiltered and without a banner.
func controlFile(j device.Job, data string) []byte {
	user, name := cmp.Or(userName(j.User), "printq"), cmp.Or(jobName(j.Name), j.Title())
	return fmt.Appendf(nil, "H%s\nP%s\nJ%s\nl%s\nU%[4]s\nN%[3]s\n", clientHost, user, name, data)
}

// jobName returns a name as one line of at most 99 bytes. Each line of a control file is a command.
func jobName(name string) string {
	name = texts.Replace(name, ' ', texts.Unprintable)
	name = strings.TrimLeft(name, " -") // servers pass it to filters as an argument
	return strings.TrimSpace(texts.Clip(name, 99))
}

// userName returns a user as a login name of at most 31 bytes. Servers use it in file names and command lines.
func userName(user string) string {
	user = texts.Replace(user, '_', func(r rune) bool {
		return r > unicode.MaxASCII || !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune(".-@", r)
	})
	user = strings.TrimLeft(user, ".-")
	return user[:min(len(user), 31)]
}
