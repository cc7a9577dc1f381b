package clients

import (
	"fmt"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// TestCUPSPassword gives CUPS's commands an access token as the password.
func TestCUPSPassword(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("script"); err != nil {
		harness.Missing(t, "PRINTQ_CUPS", "script is not installed: nothing can type a password")
	}
	if _, ok := harness.LookPath("cupsdisable"); !ok {
		harness.CUPSMissing(t, "cupsdisable")
	}
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	tokens := map[string]string{}
	for _, role := range []string{"submit", "operate"} {
		var made api.AccessToken
		if err := c.Call(ctx, http.MethodPost, "/v1/tokens", api.NewToken{Name: "ann", Roles: []string{role}, Rotate: true}, &made); err != nil {
			t.Fatal(err)
		}
		tokens[role] = made.Token
	}
	disable := fmt.Sprintf("cupsdisable -h %s office", c.Members[0].Addr)
	if out, err := harness.TypePassword(ctx, disable, tokens["submit"]); err == nil || !strings.Contains(out, "not-authorized") {
		t.Errorf("with the role submit: %v: %s", err, out)
	}
	if out, err := harness.TypePassword(ctx, disable, tokens["operate"]); err != nil || !c.Office(ctx).Paused {
		t.Errorf("with the role operate: %v: %s", err, out)
	}
}
