package integration

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"printq/integration/internal/harness"
)

// A kubelet stands in for the scheduler and the kubelets. It acts only during calls of until. Unlike a real one, it reads the
// Secret once for each pod, not at each restart of its container.
type kubelet struct {
	*podRuntime
	admin      bearerClient
	states     map[string]*podState   // by UID
	beforeStop func(name string)      // called before a running member gets SIGTERM
	endpoint   atomic.Pointer[string] // the address of a pod that was ready recently
}

type podState struct {
	*pod
	condition     string // the last reported status of the condition Ready
	lastExit      int
	alive, killAt time.Time
}

// call sends a request about an object in the namespace.
func (k *kubelet) call(method, path, body string, result any) error {
	contentType := "Content-Type: application/json"
	if method == http.MethodPatch {
		contentType = "Content-Type: application/merge-patch+json"
	}
	return k.admin.send(method, apiServer+namespacePath+path, body, result, contentType)
}

// until runs the pods until a condition holds.
func (k *kubelet) until(what string, is func() bool) {
	k.t.Helper()
	harness.Until(k.ctx, k.t, what, func() bool {
		harness.Sleep(k.ctx, 300*time.Millisecond)
		var list struct{ Items []podObject }
		if err := k.call(http.MethodGet, "/pods", "", &list); err != nil {
			k.t.Log(err)
		}
		for _, o := range list.Items {
			if err := k.sync(o); err != nil { // the next round tries again
				k.t.Log(err)
			}
		}
		return is()
	})
}

func (k *kubelet) sync(o podObject) error {
	s := k.states[o.Metadata.UID]
	switch {
	case o.Metadata.DeletionTimestamp != "":
		return k.stop(o, s)
	case s == nil:
		return k.schedule(o)
	case s.Running():
		s.alive = time.Now()
	case time.Since(s.alive) > 3*time.Second:
		s.lastExit, s.alive = s.exitCode(), time.Now()
		k.t.Logf("%s restarts after %v", o.Metadata.Name, s.Err)
		k.startContainer(s.pod)
	}
	condition := "False"
	if k.ready(s.pod) {
		condition = "True"
		k.endpoint.Store(&s.addr)
	}
	if condition == s.condition {
		return nil
	}
	err := k.call(http.MethodPatch, "/pods/"+o.Metadata.Name+"/status",
		fmt.Sprintf(`{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": %q}]}}`, condition), nil)
	if err == nil {
		s.condition = condition
		k.t.Logf("%s %s at %s: Ready=%s", time.Now().Format(time.TimeOnly), o.Metadata.Name, s.addr, condition)
	}
	return err
}

// schedule binds and starts a pod once it has a volume claim. A new claim gets an empty volume.
func (k *kubelet) schedule(o podObject) error {
	name := o.Metadata.Name
	var claim struct{ Metadata objectMeta }
	if err := k.call(http.MethodGet, "/persistentvolumeclaims/data-"+name, "", &claim); err != nil || claim.Metadata.DeletionTimestamp != "" {
		return err
	}
	if o.Spec.NodeName == "" {
		return k.call(http.MethodPost, "/pods/"+name+"/binding", fmt.Sprintf(`{"metadata": {"name": %q}, "target": {"name": "node-%[1]s"}}`, name), nil)
	}
	var secret struct{ Data map[string][]byte }
	if err := k.call(http.MethodGet, "/secrets/printq", "", &secret); err != nil {
		return err
	}
	k.states[o.Metadata.UID] = &podState{pod: k.start(o, secret.Data, claim.Metadata.UID), alive: time.Now()}
	return nil
}

// stop terminates a deleted pod, and removes its object after it has exited.
func (k *kubelet) stop(o podObject, s *podState) error {
	switch name := o.Metadata.Name; {
	case s == nil || !s.Running():
		return k.call(http.MethodDelete, "/pods/"+name, fmt.Sprintf(`{"gracePeriodSeconds": 0, "preconditions": {"uid": %q}}`, o.Metadata.UID), nil)
	case s.killAt.IsZero():
		k.beforeStop(name)
		s.killAt = time.Now().Add(time.Duration(o.Spec.TerminationGracePeriodSeconds) * time.Second)
		s.Terminate()
	case time.Now().After(s.killAt):
		k.t.Fatalf("%s did not exit within its grace period", name)
	}
	return nil
}

// kubectl runs a command on the computer, and runs the pods meanwhile.
func (k *kubelet) kubectl(command string) {
	k.t.Helper()
	k.t.Log(command)
	done := make(chan error, 1)
	go func() { done <- k.run(k.byAddr[computer], "exec "+command) }()
	k.until(command+" returns", func() bool { return len(done) > 0 })
	k.must(<-done)
}
