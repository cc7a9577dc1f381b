package host

import "github.com/spf13/pflag"

func (f *serveFlags) registerLDAP(p *pflag.FlagSet) {
	c := &f.LDAP
	p.StringSliceVar(&c.URLs, "ldap", nil, "let people sign in with their password in the LDAP or Active Directory server at `URL`: ldaps://HOST, or ldap://HOST for StartTLS; repeatable, for its replicas")
	p.StringVar(&c.User, "ldap-user", "", "search the directory as the service account `NAME`: a DN, or in Active Directory also NAME@DOMAIN")
	p.StringVar(&c.PasswordFile, "ldap-password-file", "", "read the password of --ldap-user from `FILE`")
	p.StringVar(&c.CAFile, "ldap-ca", "", "trust only the certificate authorities in `FILE` for the directory, PEM or DER (default those of the system)")
	p.StringVar(&c.Base, "ldap-base", "", "search for people and their groups below `DN`; in Active Directory and FreeIPA, groups may be anywhere in the domain (default the server's naming context)")
	p.StringVar(&c.Filter, "ldap-filter", "", "let only accounts sign in that match the LDAP `FILTER`, such as (employeeType=staff)")
	p.StringVar(&c.LoginAttribute, "ldap-login-attribute", "", "look for user names in `ATTRIBUTE` (default uid; in Active Directory, sAMAccountName and userPrincipalName)")
}
