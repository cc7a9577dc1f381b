// Package snmp asks network printers for their state and supplies: the Host Resources MIB (RFC 2790) and the Printer MIB
// (RFC 3805), by SNMPv1, which every printer with SNMP knows. It only reads.
package snmp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/gosnmp/gosnmp"

	"printq/internal/connect"
	"printq/printer/reach"
	"printq/queue"
)

const (
	defaultPort = 161
	timeout     = time.Second // of a request, which is sent twice
	// An agent that has been silent this often in a row, while its printer was on, is asked only in every retryEvery-th poll.
	maxMisses, retryEvery = 3, 10
)

// An Agent is the SNMP agent of a printer. It takes one call at a time. A nil Agent is never asked.
type Agent struct {
	// Tap replaces each socket, so that tests can delay and lose datagrams in virtual time. It may be nil.
	Tap func(net.Conn) net.Conn

	host   string
	ip     string // of the host; empty: it is looked up
	port   uint16
	policy *reach.Policy
	misses int // polls in a row in which only the printer answered
}

// Take removes the option snmp from a device's options, and returns the agent at the device's host, or nil.
func Take(host string, options url.Values, policy *reach.Policy) (*Agent, error) {
	value, given := strings.ToLower(options.Get("snmp")), options.Has("snmp")
	options.Del("snmp")
	port, err := strconv.ParseUint(value, 10, 16)
	switch {
	case value == "off", value == "false", !given && connect.IsLoopback(strings.TrimSuffix(host, ".")): // there it would be the agent of this host
		return nil, nil
	case !given, value == "on", value == "true":
		port = defaultPort
	case err != nil || port == 0:
		return nil, errors.New("snmp must be on, off or a port; a community belongs in the file of printq serve --device-secrets")
	}
	return &Agent{host: host, port: uint16(port), policy: policy}, nil
}

// Poll returns what the agent says. If it says nothing, the result is that of otherwise: many printers have SNMP switched
// off, or another community.
func (a *Agent) Poll(ctx context.Context, otherwise func(context.Context) (*queue.Condition, error)) (*queue.Condition, error) {
	if a == nil {
		return otherwise(ctx)
	}
	if a.misses < maxMisses || a.misses%retryEvery == 0 {
		if c, err := a.ask(ctx); err == nil {
			a.misses = 0
			return c, nil
		}
	}
	c, err := otherwise(ctx)
	if err == nil {
		a.misses++
	}
	return c, err
}

func (a *Agent) ask(ctx context.Context) (*queue.Condition, error) {
	client, done, err := a.connect(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	return read(client)
}

// Octets returns the value of an object, or nil. A caller that asks often passes the host's IP address, which saves the DNS lookup.
// It waits four seconds, because a printer on Wi-Fi loses requests and answers late. Unlike other calls, several may overlap.
func (a *Agent) Octets(ctx context.Context, ip, oid string) []byte {
	if a == nil {
		return nil
	}
	c, done, err := (&Agent{Tap: a.Tap, host: a.host, ip: ip, port: a.port, policy: a.policy}).connect(ctx)
	if err != nil {
		return nil
	}
	defer done()
	c.Timeout, c.Retries = timeout/2, 7 // a late answer to an earlier request counts
	value, _ := get[[]byte](c, oid)
	return value
}

// Printing reports whether the host's first printer prints or warms up. known is false unless it does, or is idle.
func (a *Agent) Printing(ctx context.Context) (busy, known bool) {
	const idle = 3 // RFC 2790: higher values mean printing and warmup
	c, done, err := a.connect(ctx)
	if err != nil {
		return false, false
	}
	defer done()
	status, _ := get[int](c, hrPrinterStatus+".1")
	return status > idle, status >= idle
}

// connect returns a client, and the function that closes it.
func (a *Agent) connect(ctx context.Context) (*gosnmp.GoSNMP, func(), error) {
	check := a.policy.Dialer(0).ControlContext
	client := &gosnmp.GoSNMP{
		Target: cmp.Or(a.ip, a.host), Port: a.port, Version: gosnmp.Version1, Context: ctx, Timeout: timeout, Retries: 1,
		Community: a.policy.Community(net.JoinHostPort(a.host, strconv.Itoa(int(a.port)))),
		Control:   func(network, address string, c syscall.RawConn) error { return check(ctx, network, address, c) },
	}
	if err := client.Connect(); err != nil {
		return nil, nil, err
	} else if a.Tap != nil {
		client.Conn = a.Tap(client.Conn)
	}
	conn := client.Conn
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	return client, func() { stop(); _ = conn.Close() }, nil
}

// get returns an object, or the zero value if the agent has none of that type.
func get[T any](c *gosnmp.GoSNMP, oid string) (value T, err error) {
	answer, err := c.Get([]string{oid})
	if err == nil && answer.Error == gosnmp.NoError && len(answer.Variables) == 1 {
		value, _ = answer.Variables[0].Value.(T)
	}
	return value, err
}

// A row has the values of some columns of a table, and the index that they share.
type row struct {
	index  string
	values []any // nil for a column that the row lacks
}

// walk returns up to limit rows below a prefix of their index. The first column says which rows there are. Each row takes
// one request.
func walk(c *gosnmp.GoSNMP, columns []string, prefix string, limit int) (rows []row, err error) {
	for index := prefix; len(rows) < limit; {
		oids := make([]string, len(columns))
		for i, column := range columns {
			oids[i] = column + index
		}
		answer, err := c.GetNext(oids)
		switch {
		case err != nil:
			return nil, err
		case answer.Error == gosnmp.NoSuchName: // nothing follows in the whole MIB
			return rows, nil
		case answer.Error != gosnmp.NoError || len(answer.Variables) != len(columns):
			return nil, fmt.Errorf("the agent answers %v with %d values", answer.Error, len(answer.Variables))
		}
		next, found := strings.CutPrefix(answer.Variables[0].Name, columns[0])
		if !found || !strings.HasPrefix(next, prefix+".") || next == index {
			break
		}
		r := row{index: next, values: make([]any, len(columns))}
		for i, v := range answer.Variables {
			if v.Name == columns[i]+next {
				r.values[i] = v.Value
			}
		}
		rows, index = append(rows, r), next
	}
	return rows, nil
}

// number returns an integer column, or missing.
func (r row) number(column int, missing int64) int64 {
	if n, ok := r.values[column].(int); ok {
		return int64(n)
	}
	return missing
}

func (r row) octets(column int) []byte {
	b, _ := r.values[column].([]byte)
	return b
}
