package integration

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"printq/integration/internal/harness"
)

// podNamespace is not "default", so that a manifest that assumes that name fails.
const podNamespace = "shop"

// zebraAddr is the printer's address in the manual.
const zebraAddr = "10.0.0.9"

var podNames = []string{"printq-1", "printq-2", "printq-3"}

type objectMeta struct {
	Name, UID, DeletionTimestamp string
	Labels                       map[string]string
}

// A podObject has the fields of a Kubernetes Pod that the tests use.
type podObject struct {
	Metadata objectMeta
	Spec     struct {
		Subdomain, NodeName           string
		TerminationGracePeriodSeconds int
		SecurityContext               struct{ RunAsUser, FSGroup int }
		Containers                    [1]struct {
			Args                                        []string
			Env                                         []envVar
			VolumeMounts                                []struct{ Name, MountPath string }
			StartupProbe, LivenessProbe, ReadinessProbe struct{ HTTPGet httpProbe }
		}
	}
}

type httpProbe struct {
	Path string
	Port int
}

type envVar struct {
	Name, Value string
	ValueFrom   struct {
		FieldRef     struct{ FieldPath string }
		SecretKeyRef struct {
			Key      string
			Optional bool
		}
	}
}

// A podRuntime stands in for the container runtime, the pod network and DNS.
type podRuntime struct {
	*walk
	dir     string // holds the image and the volumes
	pods    map[string]*pod
	nodes   map[string]*host // by the name of the pod that runs there
	started int
	prober  *http.Client
}

// A pod runs a member as the manifest's user, in a root directory in which it can write only to its volumes.
type pod struct {
	podObject
	*harness.Process
	addr  string
	enter string // the start of a shell command that runs a program in the container
}

func newPodRuntime(ctx context.Context, t *testing.T) *podRuntime {
	t.Helper()
	nodes := []string{"10.0.0.1", "10.0.0.2", "10.0.0.3"}
	w := &walk{ctx: ctx, t: t, hosts: newHosts(t, append(nodes, zebraAddr, computer)...), exports: map[*host]string{}}
	r := &podRuntime{walk: w, dir: t.TempDir(), pods: map[string]*pod{}, nodes: map[string]*host{}}
	r.prober = &http.Client{Transport: r.transport(), Timeout: 3 * time.Second}
	for i, name := range podNames {
		r.nodes[name] = w.byAddr[nodes[i]]
	}
	r.must(w.run(w.byAddr[computer], fmt.Sprintf("cd %s; umask 022; mkdir image; cd image; mkdir -p etc proc dev tmp usr/bin var/lib/printq; "+
		"touch dev/null; echo nameserver 127.0.0.1 >etc/resolv.conf; install %s usr/bin", r.dir, harness.Program())))
	return r
}

func (r *podRuntime) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

// transport connects from the computer to numeric addresses.
func (r *podRuntime) transport() *http.Transport {
	t := &http.Transport{DialContext: func(ctx context.Context, network, addr string) (c net.Conn, err error) {
		err = r.byAddr[computer].do(func() (err error) { c, err = new(net.Dialer).DialContext(ctx, network, addr); return err })
		return c, err
	}}
	r.t.Cleanup(t.CloseIdleConnections)
	return t
}

// start runs a pod at a new address. A volume is empty when its name is first used.
func (r *podRuntime) start(o podObject, secret map[string][]byte, volume string) *pod {
	r.t.Helper()
	r.started++
	name, user := o.Metadata.Name, o.Spec.SecurityContext
	p := &pod{podObject: o, addr: fmt.Sprint("10.0.0.", 100+r.started)}
	r.must(r.run(r.nodes[name], "ip addr flush dev eth0; ip addr add "+p.addr+"/24 dev eth0"))
	mounts := "mount -t proc proc image/proc; mount --bind /dev/null image/dev/null"
	for _, m := range o.Spec.Containers[0].VolumeMounts {
		source := m.Name + "-" + p.addr // an emptyDir
		if m.Name == "data" {
			source = volume
		}
		mounts += fmt.Sprintf("; install -d -m 2775 -g %d %s; mount --bind %[2]s image%s", user.FSGroup, source, m.MountPath)
	}
	p.enter = fmt.Sprintf(`unshare -m sh -ec 'cd %s; %s; exec "$@"' sh env -i %s /usr/sbin/chroot --userspec=%d:%d image `,
		r.dir, mounts, r.environment(o, secret), user.RunAsUser, user.FSGroup)
	r.pods[name] = p
	r.publishNames()
	r.startContainer(p)
	return p
}

func (r *podRuntime) startContainer(p *pod) {
	// A process that changes its user is no longer killed with its parent.
	p.Process = r.serve(r.nodes[p.Metadata.Name], p.enter+"printq "+strings.Join(p.Spec.Containers[0].Args, " ")+" --exit-with-stdin")
}

// environment returns the variables of the image and the container, quoted for a shell.
func (r *podRuntime) environment(o podObject, secret map[string][]byte) string {
	fields := map[string]string{"metadata.name": o.Metadata.Name, "metadata.namespace": podNamespace}
	for key, value := range o.Metadata.Labels {
		fields["metadata.labels['"+key+"']"] = value
	}
	env := "PATH=/usr/bin HOME=/var/lib/printq PRINTQ_DATA=/var/lib/printq PRINTQ_SERVER=/var/lib/printq"
	var earlier []string
	for _, v := range o.Spec.Containers[0].Env {
		value := strings.NewReplacer(earlier...).Replace(v.Value)
		if from := v.ValueFrom; from.FieldRef.FieldPath != "" {
			value = fields[from.FieldRef.FieldPath]
		} else if from.SecretKeyRef.Key != "" {
			value = string(secret[from.SecretKeyRef.Key])
		}
		if value == "" && !v.ValueFrom.SecretKeyRef.Optional {
			r.t.Fatalf("%s has no value", v.Name)
		}
		env += fmt.Sprintf(" %s='%s'", v.Name, value)
		earlier = append(earlier, "$("+v.Name+")", value)
	}
	return env
}

// publishNames writes the hosts file of all pods. Go caches it for five seconds, so members see stale addresses, as with DNS.
func (r *podRuntime) publishNames() {
	text := "127.0.0.1 localhost\n"
	for name, p := range r.pods {
		text += fmt.Sprintf("%s %s.%s.%s.svc\n", p.addr, name, p.Spec.Subdomain, podNamespace)
	}
	path := filepath.Join(r.dir, "image/etc/hosts")
	r.must(errors.Join(os.WriteFile(path+".new", []byte(text), 0o644), os.Chmod(path+".new", 0o644), os.Rename(path+".new", path)))
}

// exec runs a command in a pod, and returns its output.
func (r *podRuntime) exec(name, command string) string {
	r.t.Helper()
	c := r.command(r.ctx, r.nodes[name], r.pods[name].enter+command)
	c.Stderr = r.t.Output()
	out, err := c.Output()
	r.t.Logf("%s: %s\n%s", name, command, out)
	r.must(err)
	return string(out)
}

func (r *podRuntime) passes(p *pod, probe httpProbe) bool {
	resp, err := r.prober.Get(fmt.Sprintf("http://%s:%d%s", p.addr, probe.Port, probe.Path))
	if err != nil {
		return false
	}
	resp.Body.Close()
	return resp.StatusCode == http.StatusOK
}

// ready reports whether a pod passes all of its probes.
func (r *podRuntime) ready(p *pod) bool {
	c := p.Spec.Containers[0]
	return p.Running() && r.passes(p, c.ReadinessProbe.HTTPGet) && r.passes(p, c.StartupProbe.HTTPGet) && r.passes(p, c.LivenessProbe.HTTPGet)
}

// exitCode returns -1 while the container runs.
func (p *pod) exitCode() int {
	if p.Running() {
		return -1
	}
	return p.Cmd.ProcessState.ExitCode()
}
