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

// The upload takes 8 seconds, and the response 6 more, as if network buffers were still draining. Each is longer than the clients wait
// for a silent member.
func TestClientsUploadOverSlowLine(t *testing.T) {
	t.Parallel()
	need(t, "python3", "node")
	for language, submit := range map[string]string{
		"python": `print(printq.Client(os.environ["PRINTQ_SERVER"], timeout=4).submit("labels", bytes(18 << 20), key="large")["state"])`,
		"js":     `console.log((await new Client(process.env.PRINTQ_SERVER, "", { timeout: 4 }).submit("labels", new Uint8Array(18 << 20), { key: "large" })).state);`,
	} {
		t.Run(language, func(t *testing.T) {
			t.Parallel()
			ctx := harness.Within(t, 2*time.Minute)
			var uploads atomic.Int32
			slow := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				var size int64
				for n, first := int64(1), uploads.Add(1) == 1; n > 0; size += n {
					if n, _ = io.CopyN(io.Discard, r.Body, 128<<10); first && size < 8<<20 {
						time.Sleep(time.Second / 8)
					}
				}
				time.Sleep(6 * time.Second)
				if size == 18<<20 && size == r.ContentLength {
					io.WriteString(w, `{"id":1,"state":"pending"}`)
				}
			}))
			t.Cleanup(slow.Close)
			s := newShop(t, root, language, "PRINTQ_SERVER="+slow.URL, "SHOP_TOKEN=none")
			s.reads(ctx, s.startCode(ctx, "slow", harness.GuideCode(t, root, language, "connect")+submit), "pending\n")
			if n := uploads.Load(); n != 1 {
				t.Errorf("the document was sent %d times", n)
			}
		})
	}
}
