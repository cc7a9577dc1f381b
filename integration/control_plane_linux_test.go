package integration

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"printq/integration/internal/harness"
)

const (
	apiServer     = "https://127.0.0.1:6443"
	namespacePath = "/api/v1/namespaces/" + podNamespace
)

// A bearerClient sends requests with a token.
type bearerClient struct {
	*http.Client
	ctx   context.Context
	token string
	host  string // the header Host; empty: that of the URL
}

func (r *podRuntime) newClient(token string, config *tls.Config, timeout time.Duration) bearerClient {
	transport := r.transport()
	transport.TLSClientConfig = config
	return bearerClient{&http.Client{Transport: transport, Timeout: timeout}, r.ctx, token, config.ServerName}
}

// send decodes the response into result, unless that is nil. Each header is "Name: value".
func (c bearerClient) send(method, url, body string, result any, headers ...string) error {
	req, err := http.NewRequestWithContext(c.ctx, method, url, strings.NewReader(body))
	if err != nil {
		return err
	}
	req.Host = c.host
	req.Header.Set("Authorization", "Bearer "+c.token)
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		req.Header.Set(name, value)
	}
	resp, err := c.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if resp.StatusCode/100 != 2 {
		return fmt.Errorf("%s %s: %s: %s", method, url, resp.Status, text)
	}
	if err != nil || result == nil {
		return err
	}
	return json.Unmarshal(text, result)
}

// startControlPlane runs etcd, the API server and the controllers on the computer's loopback, and configures kubectl there.
// The namespace enforces the strictest pod security level.
func startControlPlane(r *podRuntime) bearerClient {
	here := r.byAddr[computer]
	admin := r.newClient(rand.Text(), &tls.Config{InsecureSkipVerify: true}, time.Minute)
	r.must(os.Mkdir(filepath.Join(here.home, ".kube"), 0o700))
	r.must(os.WriteFile(filepath.Join(here.home, "tokens"), []byte(admin.token+",admin,1,system:masters\n"), 0o600))
	r.must(os.WriteFile(filepath.Join(here.home, ".kube/config"), fmt.Appendf(nil, `
clusters: [{name: test, cluster: {server: %q, insecure-skip-tls-verify: true}}]
users: [{name: admin, user: {token: %q}}]
contexts: [{name: test, context: {cluster: test, user: admin, namespace: %s}}]
current-context: test
`, apiServer, admin.token, podNamespace), 0o600))
	start := func(program, flags string) *harness.Process {
		output := filepath.Join(r.t.ArtifactDir(), program+".log")
		r.t.Cleanup(func() {
			if r.t.Failed() {
				r.t.Logf("%s:\n%s", program, harness.TailOf(output, 10))
			}
		})
		return r.serve(here, fmt.Sprintf("env -C %s %s %s >%s 2>&1", here.home, program, flags, output))
	}
	start("etcd", "--data-dir etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379")
	// The watch cache needs a newer etcd than 3.4. The server makes its own key, which also signs the tokens of service accounts.
	server := start("kube-apiserver", "--etcd-servers http://127.0.0.1:2379 --watch-cache=false --bind-address 127.0.0.1 --advertise-address "+computer+
		" --cert-dir certs --token-auth-file tokens --authorization-mode RBAC --service-cluster-ip-range 10.96.0.0/24 --service-account-issuer "+apiServer+
		" --service-account-key-file certs/apiserver.key --service-account-signing-key-file certs/apiserver.key")
	harness.Until(r.ctx, r.t, "the API server is ready", func() bool {
		if !server.Running() {
			r.t.Fatalf("kube-apiserver: %v", server.Err)
		}
		harness.Sleep(r.ctx, 500*time.Millisecond)
		return admin.send(http.MethodGet, apiServer+"/readyz", "", nil) == nil
	})
	start("kube-controller-manager", "--kubeconfig .kube/config --secure-port 0 --leader-elect=false --use-service-account-credentials "+
		"--controllers statefulset,disruption,serviceaccount,pvc-protection")
	r.take(here, fmt.Sprintf("kubectl create namespace %s; kubectl label namespace %[1]s pod-security.kubernetes.io/enforce=restricted", podNamespace))
	return admin
}
