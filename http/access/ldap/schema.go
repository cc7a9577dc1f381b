package ldap

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	goldap "github.com/go-ldap/ldap/v3"

	"printq/http/access/directory"
)

// A schema is how a kind of server describes accounts.
type schema struct {
	name string
	// people is a filter for accounts, beside that they have a user name. It may be empty.
	people string
	// groups is a filter for the groups that count.
	groups string
	// login and subject are attributes. Only the server itself can write the subject.
	login, subject string
	// formerSubject is the attribute in which earlier releases found the subject, if that was another one.
	formerSubject string
	// container is the DN, relative to the domain's, below which all accounts and groups are. Empty: the domain's own.
	container string
	// domain says that groups count wherever they are in the container, also outside of Config.Base.
	domain  bool
	windows bool
}

const (
	// standardGroups are those of RFC 4519 and RFC 2307.
	standardGroups = "(|(objectClass=groupOfNames)(objectClass=groupOfUniqueNames)(objectClass=posixGroup))"
	// securityGroups have the highest bit of groupType. Distribution groups are in nobody's tokenGroups.
	securityGroups = "(objectClass=group)(groupType:1.2.840.113556.1.4.803:=2147483648)"
)

// capabilityAD is the capability by which a domain controller announces itself, LDAP_CAP_ACTIVE_DIRECTORY_OID.
const capabilityAD = "1.2.840.113556.1.4.800"

func schemaOf(root entry) schema {
	switch {
	case slices.Contains(root.values("supportedCapabilities"), capabilityAD):
		return schema{
			name: "Active Directory", people: "(objectCategory=person)(objectClass=user)", groups: securityGroups,
			login: "sAMAccountName", subject: "objectGUID", domain: true, windows: true,
		}
	case root.value("ipaTopologyPluginVersion") != "":
		// Only FreeIPA's administrators may read nsUniqueId. Outside of cn=accounts are staged and deleted users, and the
		// compat tree, which repeats every user and group.
		return schema{
			name: "FreeIPA", groups: standardGroups + "(!(objectClass=ipaHostGroup))",
			login: "uid", subject: "ipaUniqueID", formerSubject: "nsUniqueId", container: "cn=accounts,", domain: true,
		}
	case strings.HasPrefix(root.value("vendorName"), "389 Project"): // not all its entries have an entryUUID
		return schema{name: "389 Directory Server", groups: standardGroups, login: "uid", subject: "nsUniqueId"}
	}
	return schema{name: "LDAP", groups: standardGroups, login: "uid", subject: "entryUUID"}
}

// nsUniqueID is the form of an nsUniqueId. FreeIPA's own ids are UUIDs, whose hyphens are elsewhere.
var nsUniqueID = regexp.MustCompile(`^[0-9a-f]{8}(-[0-9a-f]{8}){3}$`)

// attributeOf returns the attribute that a recorded subject came from.
func (s schema) attributeOf(subject string) string {
	if s.formerSubject != "" && nsUniqueID.MatchString(subject) {
		return s.formerSubject
	}
	return s.subject
}

// readRoot finds out from the root DSE (RFC 4512, section 5.1) what kind of server this is, and where its accounts and groups are.
func (s *session) readRoot() (err error) {
	s.root, err = s.read("", "supportedCapabilities", "vendorName", "ipaTopologyPluginVersion",
		"namingContexts", "defaultNamingContext", "configurationNamingContext")
	if err != nil {
		return err
	}
	s.schema = schemaOf(s.root)
	s.schema.login = cmp.Or(s.config.LoginAttribute, s.schema.login)
	contexts, domain := s.root.values("namingContexts"), s.root.value("defaultNamingContext")
	if domain == "" && len(contexts) == 1 {
		domain = contexts[0]
	}
	s.base = cmp.Or(strings.TrimSpace(s.config.Base), domain)
	if s.base == "" {
		return fmt.Errorf("%w: --ldap-base is missing, and the server has no default among its naming contexts %.80q", directory.ErrMisconfigured, contexts)
	}
	if sameDN(s.base, domain) {
		s.base = s.schema.container + s.base
	}
	s.groupBase = s.base
	if s.schema.domain && domain != "" {
		s.groupBase = s.schema.container + domain
	}
	return nil
}

// read returns attributes of one entry. They are empty if the server hides them.
func (s *session) read(dn string, attributes ...string) (entry, error) {
	found, _, err := s.search(dn, goldap.ScopeBaseObject, "(objectClass=*)", 1, attributes...)
	if len(found) == 0 {
		return entry{&goldap.Entry{DN: dn}}, err
	}
	return found[0], nil
}

// An entry is a result of a search. Servers spell the names of its attributes as they like.
type entry struct{ *goldap.Entry }

func (e entry) values(attribute string) []string { return e.GetEqualFoldAttributeValues(attribute) }
func (e entry) value(attribute string) string    { return e.GetEqualFoldAttributeValue(attribute) }

// equal returns the filter for an attribute that has a value. All text from outside gets into filters through it.
func equal(attribute, value string) string {
	return "(" + attribute + "=" + goldap.EscapeFilter(value) + ")"
}

// anyOf returns the filters for an attribute that has one of the values, to be placed in an OR.
func anyOf(attribute string, values []string) string {
	var filters strings.Builder
	for _, v := range values {
		filters.WriteString(equal(attribute, v))
	}
	return filters.String()
}
