package integration

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/http/api"
	"printq/integration/emulator"
	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// TestKubernetes takes the steps of docs/operating/containers.md against a real API server and its controllers. Each label must print
// once and in order, and no member may be stopped unless the other two vote.
func TestKubernetes(t *testing.T) {
	t.Parallel()
	testsize.NeedLong(t, "it starts a Kubernetes control plane")
	for _, program := range []string{"etcd", "kube-apiserver", "kube-controller-manager", "kubectl"} {
		if _, ok := harness.LookPath(program); !ok {
			harness.Missing(t, "PRINTQ_KUBERNETES", program+" is not installed")
		}
	}
	r := newPodRuntime(harness.Within(t, 30*time.Second), t) // 30 minutes in the long run
	k := &kubelet{podRuntime: r, admin: startControlPlane(r), states: map[string]*podState{}}
	model := emulator.ZebraZT410
	model.PageTime = 100 * time.Millisecond
	zebra := emulator.NewJetDirect(model)
	t.Cleanup(func() { zebra.Close() })
	go zebra.Serve(k.listen(k.byAddr[zebraAddr], zebraAddr+":9100"))
	file, err := filepath.Abs(manifestPath)
	k.must(err)
	k.take(k.byAddr[computer], "cp "+file+" .")

	k.follow("## Kubernetes\n")
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(k.exec("printq-1", "printq ca")))
	token := strings.TrimSpace(k.exec("printq-1", "printq token new test --role admin --role submit"))
	client := k.newClient(token, &tls.Config{RootCAs: roots, ServerName: "printq." + podNamespace + ".svc"}, 15*time.Second)
	k.beforeStop = func(name string) { k.wantOthersToVote(client, name) }
	stopSubmitting := k.submitLabels(client)
	defer stopSubmitting()

	for _, disrupt := range []func(){k.rollOut, k.evictTwo, k.replaceVolumeDuringRollout, k.killAll} {
		before := len(zebra.Pages())
		k.until("more labels are printed", func() bool { return len(zebra.Pages()) > before+3 })
		disrupt()
	}

	submitted := stopSubmitting()
	k.until("the last label is printed", func() bool {
		pages := zebra.Pages()
		return strings.Contains(string(pages[len(pages)-1].Data), labelField(submitted)) && zebra.Idle()
	})
	for i, page := range zebra.Pages() {
		if page.Torn || !strings.Contains(string(page.Data), labelField(i+1)) {
			t.Fatalf("label %d of %d is %q (torn: %v)", i+1, submitted, page.Data, page.Torn)
		}
	}
	t.Logf("%d labels were printed once and in order, across %d pods", submitted, k.started)
}

// follow takes the steps of a section of the manual.
func (k *kubelet) follow(title string) {
	inside, invitation := regexp.MustCompile(`^kubectl exec (\S+) -- (.+)`), ""
	for _, s := range stepsOf(k.t, "../docs/operating/containers.md", title, 6) {
		if found := inside.FindStringSubmatch(s.command); found == nil {
			k.kubectl(strings.Replace(s.command, "INVITATION", invitation, 1))
		} else if join := invitationPattern.FindStringSubmatch(k.exec(found[1], found[2])); join != nil {
			invitation = join[1]
		}
	}
}

// awaitNewPods waits until the number of pods that were ever started has reached a total, and the current ones are ready.
func (k *kubelet) awaitNewPods(total int) {
	k.until("the new pods are ready", func() bool {
		return k.started >= total && !slices.ContainsFunc(podNames, func(name string) bool { return !k.ready(k.pods[name]) })
	})
	k.kubectl("kubectl rollout status statefulset printq")
}

func (k *kubelet) rollOut() {
	total := k.started + 3
	k.kubectl("kubectl rollout restart statefulset printq")
	k.awaitNewPods(total)
}

// evictTwo acts like two node drains at once.
func (k *kubelet) evictTwo() {
	evict := func(name string) error {
		return k.call(http.MethodPost, "/pods/"+name+"/eviction", fmt.Sprintf(`{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": %q}}`, name), nil)
	}
	k.until("the first eviction is allowed", func() bool { return evict("printq-1") == nil })
	if err := evict("printq-3"); err == nil || !strings.Contains(err.Error(), "disruption budget") {
		k.t.Fatalf("the second eviction: %v", err)
	}
	k.awaitNewPods(k.started + 1)
}

// replaceVolumeDuringRollout starts a rollout while one member is lost. The rollout must wait until the replacement votes.
func (k *kubelet) replaceVolumeDuringRollout() {
	k.kubectl("kubectl delete pvc/data-printq-2 pod/printq-2")
	k.until("the emptied member is refused", func() bool { return k.states[k.pods["printq-2"].Metadata.UID].lastExit == exitWiped })
	total := k.started + 4 // the manual deletes printq-2 twice
	k.kubectl("kubectl rollout restart statefulset printq")
	// Let the controller try to stop printq-3.
	k.kubectl("kubectl wait statefulset printq --timeout 10m --for 'jsonpath={.status.observedGeneration}'=" +
		"$(kubectl get statefulset printq -o 'jsonpath={.metadata.generation}')")
	k.follow("## Replace a lost volume on Kubernetes\n")
	k.awaitNewPods(total)
}

// killAll crashes all members, which return at new addresses.
func (k *kubelet) killAll() {
	for _, p := range k.pods {
		p.Kill()
	}
	k.must(k.call(http.MethodDelete, "/pods", "", nil))
	k.awaitNewPods(k.started + 3)
}

// wantOthersToVote fails the test unless the members beside this pod form a majority. It does not rely on their probes.
func (k *kubelet) wantOthersToVote(c bearerClient, stopping string) {
	for name, p := range k.pods {
		if name == stopping {
			continue
		}
		var v api.Cluster
		err := c.send(http.MethodGet, "https://"+p.addr+":8631/v1/cluster", "", &v)
		votes := slices.ContainsFunc(v.Members, func(m api.Member) bool { return m.ID == v.ID && m.Voter })
		if !votes || !k.states[p.Metadata.UID].killAt.IsZero() {
			k.t.Fatalf("%s is stopped while %s is stopping or does not vote: %+v, %v", stopping, name, v.Members, err)
		}
	}
}

func labelField(n int) string { return fmt.Sprintf("^FDlabel %d^FS", n) }

// submitLabels submits numbered labels, and retries each until it is accepted. The function stop returns their number.
func (k *kubelet) submitLabels(c bearerClient) (stop func() int) {
	ctx, cancel := context.WithCancel(k.ctx)
	var running sync.WaitGroup
	accepted := 0
	running.Go(func() {
		var err error
		for (ctx.Err() == nil || err != nil) && k.ctx.Err() == nil && !k.t.Failed() {
			harness.Sleep(k.ctx, 200*time.Millisecond)
			err = c.send(http.MethodPost, "https://"+*k.endpoint.Load()+":8631/v1/printers/labels/jobs",
				"^XA^FO20,20"+labelField(accepted+1)+"^XZ", nil, fmt.Sprint("Idempotency-Key: ", accepted+1))
			if err == nil {
				accepted++
			} else {
				k.t.Log(err)
			}
		}
	})
	return func() int { cancel(); running.Wait(); return accepted }
}
