package access_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"printq/http/access/directory"
)

// A fakeDirectory counts what it is asked, and can fail or hang on request.
type fakeDirectory struct {
	mu             sync.Mutex
	accounts       map[string]*fakeAccount // by user name
	made           int
	err            error
	hangs          bool
	binds, lookups int
}

// unreadableSubject is a kind of id that the service account may not read.
const unreadableSubject = "hidden-id"

type fakeAccount struct {
	directory.Account
	password string
	disabled bool
}

func (d *fakeDirectory) add(login string, groups ...string) {
	d.change(func() {
		d.made++
		a := directory.Account{Source: directory.LDAP, Subject: fmt.Sprint(d.made), Login: login, Name: login, Groups: groups}
		d.accounts[login] = &fakeAccount{Account: a, password: passwordOf(login)}
	})
}

func passwordOf(login string) string { return "sécret of " + login }

func (d *fakeDirectory) change(f func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f()
}

func (d *fakeDirectory) counts() (binds, lookups int) {
	d.change(func() { binds, lookups = d.binds, d.lookups })
	return binds, lookups
}

func (d *fakeDirectory) find(ctx context.Context, count *int, missing error, is func(*fakeAccount) bool) (directory.Account, error) {
	if err := d.Ping(ctx); err != nil {
		return directory.Account{}, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	*count++
	for _, a := range d.accounts {
		if is(a) && a.disabled {
			return directory.Account{}, directory.ErrDisabled
		} else if is(a) {
			return a.Account, nil
		}
	}
	return directory.Account{}, missing
}

func (d *fakeDirectory) Authenticate(ctx context.Context, login, password string) (directory.Account, error) {
	return d.find(ctx, &d.binds, directory.ErrPassword, func(a *fakeAccount) bool { return a.Login == login && a.password == password })
}

func (d *fakeDirectory) Find(ctx context.Context, login string) (directory.Account, error) {
	return d.find(ctx, &d.lookups, directory.ErrNoAccount, func(a *fakeAccount) bool { return a.Login == login })
}

func (d *fakeDirectory) Lookup(ctx context.Context, subject string) (directory.Account, error) {
	if subject == unreadableSubject {
		return directory.Account{}, directory.ErrUnreadable
	}
	a, err := d.find(ctx, &d.lookups, directory.ErrNoAccount, func(a *fakeAccount) bool { return a.Subject == subject || a.FormerSubject == subject })
	if err == nil {
		a.Subject, a.FormerSubject = subject, ""
	}
	return a, err
}

func (d *fakeDirectory) FindBy(context.Context, string, string) (directory.Account, error) {
	return directory.Account{}, directory.ErrNoAccount
}

func (d *fakeDirectory) Ping(ctx context.Context) (err error) {
	var hangs bool
	if d.change(func() { hangs, err = d.hangs, d.err }); hangs {
		<-ctx.Done()
		return directory.ErrUnreachable
	}
	return err
}

func (d *fakeDirectory) Check(ctx context.Context) []directory.Step {
	return []directory.Step{{What: "connection", Err: d.Ping(ctx)}}
}

// Groups and MissingGroups know the groups that somebody is in.
func (d *fakeDirectory) Groups(ctx context.Context, text string, limit int) (groups []directory.Group, more bool, err error) {
	for _, name := range d.groupNames() {
		if strings.Contains(name, text) {
			groups = append(groups, directory.Group{Name: name, DN: "cn=" + name})
		}
	}
	return groups[:min(len(groups), limit)], len(groups) > limit, d.Ping(ctx)
}

func (d *fakeDirectory) MissingGroups(ctx context.Context, names []string) (missing []directory.MissingGroup, err error) {
	all := d.groupNames()
	for _, name := range names {
		if slices.Contains(all, name) {
			continue
		}
		m := directory.MissingGroup{Name: name}
		if slices.Contains(all, name+"s") {
			m.Near = name + "s"
		}
		missing = append(missing, m)
	}
	return missing, d.Ping(ctx)
}

func (d *fakeDirectory) groupNames() (names []string) {
	d.change(func() {
		for _, a := range d.accounts {
			for _, name := range a.Groups {
				names = append(names, directory.Fold(name))
			}
		}
	})
	slices.Sort(names)
	return slices.Compact(names)
}
