package snmp

import (
	"context"
	"slices"
	"time"

	"github.com/gosnmp/gosnmp"
)

// Both are in hundredths of a second, and begin again after 497 days. The first is the time of the network interface
// (RFC 3418), the second that of the whole device (RFC 2790).
const (
	sysUpTime      = ".1.3.6.1.2.1.1.3.0"
	hrSystemUptime = ".1.3.6.1.2.1.25.1.1.0"
)

// Uptime returns for how long the printer has been on at least, or 0 if the agent does not say.
func (a *Agent) Uptime(ctx context.Context) time.Duration {
	if a == nil {
		return 0
	}
	c, done, err := a.connect(ctx)
	if err != nil {
		return 0
	}
	defer done()
	var times []time.Duration
	for _, oid := range []string{sysUpTime, hrSystemUptime} { // one at a time: SNMPv1 fails a request for one missing object
		answer, err := c.Get([]string{oid})
		if err != nil {
			return 0
		}
		if answer.Error == gosnmp.NoError && len(answer.Variables) == 1 && answer.Variables[0].Type == gosnmp.TimeTicks {
			times = append(times, time.Duration(gosnmp.ToBigInt(answer.Variables[0].Value).Int64())*10*time.Millisecond)
		}
	}
	if len(times) == 0 {
		return 0
	}
	return slices.Min(times)
}
