package member

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"printq/internal/expiry"
	"printq/internal/wait"
)

// maxExpiryAlarms is how many certificates and tokens are named. A fleet's certificates may all end on one day.
const maxExpiryAlarms = 10

// expiries announces the end of certificates and access tokens (R35).
type expiries struct {
	look  func() []expiry.Item          // the soonest first
	items atomic.Pointer[[]expiry.Item] // as of the last second, since many requests ask for the alarms
}

// watchExpiries looks once a second, and logs the alarms when they change.
func (m *Member) watchExpiries(ctx context.Context) {
	var logged []string
	wait.NowAndEvery(ctx, time.Second, func() {
		m.expiries.items.Store(new(m.expiring()))
		alarms := m.expiries.alarms()
		for _, text := range alarms {
			if !slices.Contains(logged, text) {
				m.logger.Warn("a certificate or token needs to be renewed", "alarm", text)
			}
		}
		logged = alarms
	})
}

func (m *Member) expiring() []expiry.Item {
	items := append(m.certificates.Items(), m.certificate.Expiring()...)
	for _, t := range m.node.Access().Tokens() {
		if t.Expires != 0 {
			items = append(items, expiry.Item{Kind: expiry.Token, Name: fmt.Sprintf("%s (id %d)", t.Name, t.Id), From: time.Unix(0, t.Made), Until: time.Unix(0, t.Expires)})
		}
	}
	slices.SortFunc(items, func(a, b expiry.Item) int { return cmp.Or(a.Until.Compare(b.Until), cmp.Compare(a.Name, b.Name)) })
	return items
}

func (e *expiries) all() []expiry.Item {
	if items := e.items.Load(); items != nil {
		return *items
	}
	return nil
}

func (e *expiries) alarms() (texts []string) {
	now, due := time.Now(), 0
	for _, i := range e.all() {
		if !i.Due(now) {
			continue
		}
		if due++; due <= maxExpiryAlarms {
			texts = append(texts, expiryAlarm(i, now))
		}
	}
	if due > maxExpiryAlarms {
		texts = append(texts, fmt.Sprintf("%d more certificates or tokens expire soon: the metric printq_expiring names them", due-maxExpiryAlarms))
	}
	return texts
}

func expiryAlarm(i expiry.Item, now time.Time) string {
	when := "expires at "
	if !now.Before(i.Until) {
		when = "expired at "
	}
	when += i.Until.UTC().Format("2006-01-02 15:04 UTC")
	if i.Issuer != "" {
		when += fmt.Sprintf(", with that of its authority %q", i.Issuer)
	}
	switch i.Kind {
	case expiry.Token:
		return fmt.Sprintf("the access token %s %s: replace it (printq token new --rotate), then revoke it by its id (printq token revoke)", i.Name, when)
	case expiry.Member:
		return fmt.Sprintf("this member's certificate (%s) %s: renew it; new files are read without a restart", i.Name, when)
	}
	return fmt.Sprintf("the certificate of the %s at %s %s: renew it there", i.Kind, i.Name, when)
}

func expiryDescs() (until, due *prometheus.Desc) {
	labels := []string{"kind", "name"}
	return prometheus.NewDesc("printq_expiry_timestamp_seconds", "When a token, or the certificate of a member, directory, provider, printer or target expires, in Unix time.", labels, nil),
		prometheus.NewDesc("printq_expiring", "1 if it is time to renew a token or certificate, which is 30 days ahead unless it is short-lived, else 0.", labels, nil)
}

func (*expiries) Describe(ch chan<- *prometheus.Desc) {
	until, due := expiryDescs()
	ch <- until
	ch <- due
}

func (e *expiries) Collect(ch chan<- prometheus.Metric) {
	until, due := expiryDescs()
	for _, i := range e.look() {
		name, is := strings.ToValidUTF8(i.Name, "?"), 0.0
		if i.Due(time.Now()) {
			is = 1
		}
		ch <- prometheus.MustNewConstMetric(until, prometheus.GaugeValue, float64(i.Until.Unix()), string(i.Kind), name)
		ch <- prometheus.MustNewConstMetric(due, prometheus.GaugeValue, is, string(i.Kind), name)
	}
}
