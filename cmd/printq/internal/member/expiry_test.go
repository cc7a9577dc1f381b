package member

import (
	"strings"
	"testing"
	"time"

	"printq/internal/expiry"
)

// A cluster test cannot wait for this alarm, because only a token that lasts longer than a day raises it.
func TestAlarmNamesExpiringToken(t *testing.T) {
	now := time.Now()
	var e expiries
	e.items.Store(&[]expiry.Item{
		{Kind: expiry.Token, Name: "shift (id 1)", From: now.Add(-11 * time.Hour), Until: now.Add(time.Hour)},
		{Kind: expiry.Token, Name: "shop (id 2)", From: now.AddDate(-1, 0, 0), Until: now.Add(time.Hour)},
	})
	got := e.alarms()
	if len(got) != 1 || !strings.HasPrefix(got[0], "the access token shop (id 2) expires at ") {
		t.Errorf("the alarms are %q, want only one for shop", got)
	}
}
