package ldap

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"printq/http/access/directory"
)

// Check tests all servers at once. The steps of each end with the first that fails.
func (d *Directory) Check(ctx context.Context) []directory.Step {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	steps := make([][]directory.Step, len(d.servers))
	var wg sync.WaitGroup
	for i, at := range d.servers {
		wg.Go(func() { steps[i] = d.checkServer(ctx, at) })
	}
	wg.Wait()
	return slices.Concat(steps...)
}

// A warning is a finding that does not end a check.
type warning string

func (w warning) Error() string { return string(w) }

func (d *Directory) checkServer(ctx context.Context, at server) (steps []directory.Step) {
	failed := func(err error) []directory.Step { return []directory.Step{{What: at.url + ": connection", Err: err}} }
	if err := d.acquire(ctx); err != nil {
		return failed(err)
	}
	defer d.release()
	s, err := d.connect(ctx, at)
	if err != nil {
		return failed(err)
	}
	defer s.close()
	for _, step := range []struct {
		what  string
		check func() (string, error)
	}{
		{"connection", s.checkConnection},
		{"service account", func() (string, error) { return d.config.User, s.bindService() }},
		{"accounts", s.checkAccounts},
		{"groups", s.checkGroups},
	} {
		found, err := step.check()
		if doubt, ok := errors.AsType[warning](err); ok {
			steps = append(steps, directory.Step{What: at.url + ": " + step.what, Found: string(doubt), Warning: true})
			continue
		}
		if err != nil {
			return append(steps, directory.Step{What: at.url + ": " + step.what, Err: err})
		}
		steps = append(steps, directory.Step{What: at.url + ": " + step.what, Found: found})
	}
	return steps
}

func (s *session) checkConnection() (string, error) {
	state, _ := s.conn.TLSConnectionState()
	cert := state.PeerCertificates[0]
	return fmt.Sprintf("%s, certificate from %q, valid until %s", tls.VersionName(state.Version), cert.Issuer, cert.NotAfter.Format(time.DateOnly)), nil
}

func (s *session) checkAccounts() (string, error) {
	if err := s.readRoot(); err != nil {
		return "", err
	}
	sample, err := s.anyAccount()
	if err != nil {
		return "", err
	}
	login := sample.value(s.schema.login)
	e, err := s.byLogin(login)
	switch {
	case errors.Is(err, errAmbiguous):
		return "", fmt.Errorf("more than one account below %q has the user name %q, so none of them can sign in: "+
			"narrow --ldap-filter, or narrow --ldap-base so that it still includes the groups", s.base, login)
	case errors.Is(err, directory.ErrNoAccount):
		return "", fmt.Errorf("a search for the user name %q does not find %q, so nobody can sign in by %s: check --ldap-login-attribute", login, sample.DN, s.schema.login)
	case err != nil:
		return "", err
	}
	if _, err := s.describe(e); err != nil && !errors.Is(err, directory.ErrDisabled) {
		return "", err
	}
	return fmt.Sprintf("%s, below %q, user names in %s, ids in %s", s.schema.name, s.base, s.schema.login, s.schema.subject), nil
}

func (s *session) checkGroups() (string, error) {
	filter := "(|(member=*)(uniqueMember=*)(memberUid=*)(&(objectClass=posixGroup)(gidNumber=*)))"
	if s.schema.windows {
		filter = ""
	}
	found, _, err := s.searchGroups(filter, 1)
	switch {
	case err != nil:
		return "", err
	case len(found) == 0:
		return "", warning(fmt.Sprintf("none below %q, so only the group everyone can have roles: check --ldap-base and the rights of --ldap-user", s.groupBase))
	}
	return fmt.Sprintf("below %q, such as %q", s.groupBase, found[0].DN), nil
}
