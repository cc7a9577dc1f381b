package members

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// TestWrongSecret starts a new cluster in which one member has another secret. All of them wait and say why. With the
// right secret they form the cluster.
func TestWrongSecret(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 30*time.Second)
	c := harness.NewCluster(t)
	wrong := c.Members[2]
	file := filepath.Join(c.Dir, "secret")
	if err := os.WriteFile(file, []byte(rand.Text()), 0o600); err != nil {
		t.Fatal(err)
	}
	wrong.Args = []string{"--secret-file", file}
	c.Start(c.Members...)
	for _, m := range c.Members {
		harness.Until(ctx, t, "a member says that the secrets differ", func() bool {
			log, err := os.ReadFile(m.Output)
			return err == nil && strings.Contains(string(log), "different secrets: start all members with the same --secret-file")
		})
	}
	c.Kill(wrong)
	wrong.Args = nil
	c.Start(wrong)
	c.Ready(ctx, c.Members...)
}
