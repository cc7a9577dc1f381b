package ldap

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	ber "github.com/go-asn1-ber/asn1-ber"

	"printq/http/access/directory"
)

// stateAttributes are those that state reads. A server ignores the ones that it does not know.
var stateAttributes = []string{
	"userAccountControl", "accountExpires", // Active Directory
	"pwdAccountLockedTime", "pwdStartTime", "pwdEndTime", // OpenLDAP's ppolicy
	"nsAccountLock", "krbPrincipalExpiration", // 389 Directory Server and FreeIPA
	"shadowExpire", // RFC 2307
}

const (
	// accountDisable is a flag in userAccountControl.
	accountDisable = 0x2
	// lockedForGood is the pwdAccountLockedTime that an administrator sets. Any other is that of too many wrong passwords.
	lockedForGood = "000001010000Z"
	// accountExpires counts ticks from 1601, which is windowsEpoch seconds before 1970.
	ticksPerSecond = 10_000_000
	windowsEpoch   = 11_644_473_600
	secondsPerDay  = 24 * 60 * 60
)

var errExpired = fmt.Errorf("%w: it has expired", directory.ErrDisabled)

// state returns an ErrDisabled if the entry says that its account may not be used now.
func state(e entry, now time.Time) error {
	number := func(attribute string) int64 {
		n, _ := strconv.ParseInt(e.value(attribute), 10, 64)
		return n
	}
	past := func(attribute string) bool {
		t, err := ber.ParseGeneralizedTime([]byte(e.value(attribute)))
		return err == nil && !t.After(now)
	}
	ticks, days := number("accountExpires"), number("shadowExpire")
	switch {
	case number("userAccountControl")&accountDisable != 0,
		e.value("pwdAccountLockedTime") == lockedForGood,
		e.value("pwdStartTime") != "" && !past("pwdStartTime"),
		strings.EqualFold(e.value("nsAccountLock"), "true"):
		return directory.ErrDisabled
	case ticks > 0 && ticks/ticksPerSecond-windowsEpoch <= now.Unix(),
		days > 0 && days <= now.Unix()/secondsPerDay,
		past("pwdEndTime"), past("krbPrincipalExpiration"):
		return errExpired
	}
	return nil
}
