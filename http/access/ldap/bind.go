package ldap

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	goldap "github.com/go-ldap/ldap/v3"

	"printq/http/access/directory"
)

// Errors in the password policy control (draft-behera-ldap-password-policy, section 6.2). Both follow a right password only,
// except at FreeIPA, which reports an expired password before it has compared it.
const (
	passwordExpired  = 0
	changeAfterReset = 2
)

// windowsCode finds the Windows error that Active Directory adds to a refused bind, in hexadecimal.
var windowsCode = regexp.MustCompile(`, data ([0-9a-f]+),`)

// windowsErrors are those that follow a right password only. A lockout (775) follows any, and would give the name away.
var windowsErrors = map[string]error{
	"530": fmt.Errorf("%w at this time of day", directory.ErrDisabled),
	"531": fmt.Errorf("%w on this computer", directory.ErrDisabled),
	"532": directory.ErrPasswordExpired,
	"533": directory.ErrDisabled,
	"701": errExpired,
	"773": directory.ErrPasswordExpired,
}

// bind checks a password, after which the session has the rights of that name.
func (s *session) bind(name, password string) error {
	result, err := s.conn.SimpleBind(goldap.NewSimpleBindRequest(name, password, []goldap.Control{goldap.NewControlBeheraPasswordPolicy()}))
	if result != nil && mustChange(result.Controls) {
		return directory.ErrPasswordExpired
	}
	if err == nil {
		return nil
	}
	if code := windowsCode.FindStringSubmatch(diagnostic(err)); code != nil && windowsErrors[code[1]] != nil {
		return windowsErrors[code[1]]
	}
	// Servers differ in how they refuse an account that is locked or has no password.
	if goldap.IsErrorAnyOf(err, goldap.LDAPResultInvalidCredentials, goldap.LDAPResultInappropriateAuthentication,
		goldap.LDAPResultUnwillingToPerform, goldap.LDAPResultConstraintViolation, goldap.LDAPResultNoSuchObject) {
		return directory.ErrPassword
	}
	if goldap.IsErrorWithCode(err, goldap.LDAPResultInvalidDNSyntax) {
		return fmt.Errorf("%w: --ldap-user must be a DN at this server, such as cn=printq,dc=example,dc=org", directory.ErrMisconfigured)
	}
	if refusal, ok := errors.AsType[*goldap.Error](err); ok && strings.Contains(diagnostic(err), strings.TrimSpace(password)) {
		refusal.Err = errors.New("") // the server repeats the password
	}
	return s.failure("bind", err)
}

func mustChange(controls []goldap.Control) bool {
	policy, ok := goldap.FindControl(controls, goldap.ControlTypeBeheraPasswordPolicy).(*goldap.ControlBeheraPasswordPolicy)
	if ok && (policy.Error == passwordExpired || policy.Error == changeAfterReset) {
		return true
	}
	return goldap.FindControl(controls, goldap.ControlTypeVChuPasswordMustChange) != nil // 389 Directory Server
}
