package member

import (
	"reflect"

	"printq/http/access/directory"
	"printq/http/access/ldap"
)

// newDirectory returns the directory that checks people's passwords, or nil if none of its settings is given. It does not
// connect, so a member starts while the directory is down.
func (c *Config) newDirectory() (directory.Directory, error) {
	if reflect.ValueOf(c.LDAP).IsZero() {
		return nil, nil
	}
	config := c.LDAP
	config.Certificates = c.certificates
	d, err := ldap.New(config)
	if err != nil {
		return nil, err
	}
	return d, nil
}
