package brother

import (
	"strings"
	"testing"

	"printq/printer/codec/ql"
)

func TestAdviceOnTheRedRoll(t *testing.T) {
	if got := wrongRoll(ql.Roll{Width: 62}, ql.Roll{Width: 62, Red: true}).Detail; !strings.Contains(got, "needs 62mm black-only tape") {
		t.Error(got)
	}
}
