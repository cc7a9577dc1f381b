package integration

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

const manifestPath = "../packaging/kubernetes.yaml"

// exitWiped is the exit code of a member whose data directory was emptied.
const exitWiped = 4

var invitationPattern = regexp.MustCompile(`--join (\S+)`)

// TestManifest starts members from the manifest's pod template, without Kubernetes, and replaces the volume of one.
func TestManifest(t *testing.T) {
	t.Parallel()
	testsize.NeedFull(t, "it starts a cluster")
	ctx := harness.Within(t, time.Minute)
	r := newPodRuntime(ctx, t)
	// Both values end with a newline, as in a Secret that was made from files.
	secret := map[string][]byte{"secret": []byte(r.take(r.byAddr[computer], "printq secret"))}
	awaitReady := func(p *pod) {
		t.Helper()
		harness.Until(ctx, t, p.Metadata.Name+" is ready", func() bool {
			if !p.Running() {
				t.Fatalf("%s: %v", p.Metadata.Name, p.Err)
			}
			return r.ready(p)
		})
	}
	restart := func(volume string) *pod {
		r.pods["printq-2"].Kill()
		return r.start(podFromManifest(t, "printq-2"), secret, volume)
	}
	for _, name := range podNames {
		r.start(podFromManifest(t, name), secret, name)
	}
	for _, p := range r.pods {
		awaitReady(p)
	}
	r.exec("printq-1", "printq printer add labels socket://"+zebraAddr+":9100")
	r.exec("printq-1", "printq submit --printer labels - <<EOF\nthis needs a writable /tmp\nEOF")

	p := restart("new")
	harness.Until(ctx, t, "the emptied member exits", func() bool { return !p.Running() })
	if p.exitCode() != exitWiped {
		t.Fatalf("without an invitation: %v", p.Err)
	}

	secret["join"] = []byte(invitationPattern.FindStringSubmatch(r.exec("printq-1", "printq member replace 2"))[1] + "\n")
	p = restart("new")
	harness.Until(ctx, t, "the new member is ready", func() bool {
		if !p.Running() { // the others may still have had the old address
			harness.Sleep(ctx, time.Second)
			r.startContainer(p)
		}
		return r.ready(p)
	})
	if list := r.exec("printq-2", "printq member list"); !regexp.MustCompile(`(?m)^4 +(voter|leader) .* printq-2\.`).MatchString(list) {
		t.Fatal("the new member is ready before it votes")
	}

	secret["join"] = []byte("a mistyped invitation for another pod")
	awaitReady(restart("new"))
}

// podFromManifest returns a pod as the StatefulSet controller would make it.
func podFromManifest(t *testing.T, name string) podObject {
	t.Helper()
	file, err := os.Open(manifestPath)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	var object map[string]any
	for d := yaml.NewDecoder(file); object["kind"] != "StatefulSet"; {
		if err := d.Decode(&object); err != nil {
			t.Fatal(err)
		}
	}
	var set struct {
		ServiceName string
		Template    podObject
	}
	text, err := json.Marshal(object["spec"])
	if err == nil {
		err = json.Unmarshal(text, &set)
	}
	if err != nil {
		t.Fatal(err)
	}
	o := set.Template
	o.Metadata.Name, o.Spec.Subdomain = name, set.ServiceName
	o.Metadata.Labels["apps.kubernetes.io/pod-index"] = strings.TrimPrefix(name, "printq-")
	return o
}
