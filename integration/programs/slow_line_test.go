//go:build unix

package programs

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// The upload takes 16 seconds, far longer than the clients wait for a silent member.
func TestClientsUploadOverSlowLine(t *testing.T) {
	t.Parallel()
	need(t, "python3", "node")
	for language, submit := range map[string]string{
		"python": `print(client.submit("labels", bytes(12 << 20), key="large")["state"])`,
		"js":     `console.log((await client.submit("labels", new Uint8Array(12 << 20), { key: "large" })).state);`,
	} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			ctx := harness.Within(t, 2*time.Minute)
			var uploads atomic.Int32
			slow := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				var size int64
				for n, first := int64(1), uploads.Add(1) == 1; n > 0; size += n {
					if n, _ = io.CopyN(io.Discard, r.Body, 128<<10); first {
						time.Sleep(time.Second / 8)
					}
				}
				if size > 16<<20 && size == r.ContentLength {
					io.WriteString(w, `{"id":1,"state":"pending"}`)
				}
			}))
			t.Cleanup(slow.Close)
			s := newShop(t, language, "PRINTQ_SERVER="+slow.URL, "SHOP_TOKEN=none")
			s.reads(ctx, s.startCode(ctx, "slow", harness.GuideCode(t, language, "connect")+submit), "pending\n")
			if n := uploads.Load(); n != 1 {
				t.Errorf("the document was sent %d times", n)
			}
		})
	}
}
