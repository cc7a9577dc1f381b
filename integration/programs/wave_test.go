//go:build unix

package programs

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
)

// waveRest follows the guide's example, and tries the other actions.
var waveRest = map[string]string{
	"python": `
print(*[client.wait(job)["state"] for job in jobs])
print(*[client.wait(r["job"])["state"] for _ in "12" for r in client.reprint(under="w7/1044", key="again")])
late = client.submit("labels", "^XA^FD9^FS^XZ", key="w8/1", hold=True)
print(len(client.release(under="w8")), len(client.hold(printer="labels", all=True)), len(client.cancel(under="w9")))
try:
    client.cancel(jobs=[late["id"], 999])
except printq.JobsRefused as error:
    print("refused", error.status, error.refused[0]["id"], len(error.results))
`,
	"js": `
const states = async (list) => console.log(...(await Promise.all(list.map(async (job) => (await client.wait(job)).state))));
await states(jobs);
const again = async () => (await client.reprint({ under: "w7/1044", key: "again" })).map((r) => r.job);
await states([...(await again()), ...(await again())]);
const late = await client.submit("labels", "^XA^FD9^FS^XZ", { key: "w8/1", hold: true });
console.log((await client.release({ under: "w8" })).length, (await client.hold({ printer: "labels", all: true })).length, (await client.cancel({ under: "w9" })).length);
await client.cancel({ jobs: [late.id, 999] }).catch((error) => console.log("refused", error.status, error.refused[0].id, error.results.length));
`,
}

// The guide's wave is sent to a printer that is out of labels.
func TestGuideWave(t *testing.T) {
	t.Parallel()
	need(t, "python3", "node")
	ctx := harness.Within(t, time.Minute)
	c := harness.StartCluster(ctx, t)
	for language := range clientFiles {
		s := newShop(t, root, language, "PRINTQ_SERVER="+c.Leader(ctx).Addr)
		s.zebra = emulator.NewJetDirect(emulator.Options{HostStatus: true, PageTime: time.Millisecond})
		s.zebra.PaperOut()
		addr, err := s.zebra.Start()
		must(t, err)
		t.Cleanup(func() { s.zebra.Close() })
		must(t, c.Call(ctx, http.MethodPut, "/v1/printers/"+language, api.PrinterSettings{Device: "socket://" + addr + "?status=zpl"}, nil))
		c.Printer(ctx, language+"-spare", "")
		token := newToken(ctx, c, language, "submit:"+language, "operate:"+language, "operate:"+language+"-spare", "submit:"+language+"-spare")
		s.env = append(s.env, "SHOP_TOKEN="+token)
		code := harness.GuideCode(t, root, language, "connect", "wave") + waveRest[language]
		e := s.startCode(ctx, "wave", strings.NewReplacer(`"labels"`, `"`+language+`"`, `"spare"`, `"`+language+`-spare"`).Replace(code))
		s.reads(ctx, e, " 999 2\n")
		if got, want := read(t, e.out), "completed canceled completed\ncompleted completed\n1 1 0\nrefused 404 999 2\n"; got != want {
			t.Errorf("%s prints\n%swant\n%s", language, got, want)
		}
		label := func(order string) string { return "^XA^FO50,50^A0N,40^FD" + order + "^FS^XZ" }
		wantPaper(t, c, language+"-spare", label("1042"), label("1044"), label("1044"))
	}
}

// The member responds at once while the printer is paused, so a client that kept waiting would flood it with requests.
func TestPythonAttentionEndsAtPause(t *testing.T) {
	t.Parallel()
	need(t, "python3")
	const code = `import printq
client = printq.Client("127.0.0.1:1", "")
answers = iter([{"id": 1, "state": "pending", "wait_cause": cause, "needs_attention": cause != "turn"} for cause in ("turn", "paused", "clock")])
client.call = lambda *args, **options: next(answers)
print(*[client.wait({"id": 1, "state": "pending"}, attention=True)["wait_cause"] for _ in "12"])`
	if got := run(harness.Within(t, time.Minute), t, "../../clients", nil, "python3", "-B", "-c", code); got != "paused clock\n" {
		t.Errorf("the waits end at %q", got)
	}
}

func TestJavaScriptAttentionEndsAtPause(t *testing.T) {
	t.Parallel()
	need(t, "node")
	const code = `import { Client } from "./printq.mjs";
const client = new Client("127.0.0.1:1", "");
const causes = ["turn", "paused", "clock"];
client.call = async () => ({ id: 1, state: "pending", needs_attention: causes[0] !== "turn", wait_cause: causes.shift() ?? process.exit(1) });
const wait = async () => (await client.wait({ id: 1, state: "pending" }, Infinity, { attention: true })).wait_cause;
console.log(await wait(), await wait());`
	if got := run(harness.Within(t, time.Minute), t, "../../clients", nil, "node", "--input-type=module", "-e", code); got != "paused clock\n" {
		t.Errorf("the waits end at %q", got)
	}
}
