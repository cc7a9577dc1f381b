package integration

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"printq/integration/internal/harness"
	"printq/integration/testsize"
)

// A service is a container in the output of docker-compose config.
type service struct {
	Entrypoint  []string
	Command     []string
	Environment map[string]string
	Networks    map[string]struct{ Aliases []string }
	Volumes     []struct{ Source, Target string }
	Ports       []struct {
		HostIP    string `json:"host_ip"`
		Published string
		Target    int
	}
}

// An engine stands in for Docker on the computer. Each container is a host.
type engine struct {
	*walk
	tool       string
	containers map[string]*host
	members    map[string]*harness.Process
}

// TestCompose takes the steps of docs/operating/containers.md with packaging/compose.yaml, and then prints without the first member.
func TestCompose(t *testing.T) {
	t.Parallel()
	testsize.NeedFull(t, "it starts a cluster")
	tool, ok := harness.LookPath("docker-compose")
	if !ok {
		harness.Missing(t, "PRINTQ_COMPOSE", "docker-compose is not installed")
	}
	ctx := harness.Within(t, 2*time.Minute)
	w := &walk{ctx: ctx, t: t, hosts: newHosts(t, "10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4", computer), exports: map[*host]string{}}
	e, here := &engine{w, tool, map[string]*host{}, map[string]*harness.Process{}}, w.byAddr[computer]
	file, err := filepath.Abs("../packaging/compose.yaml")
	if err != nil {
		t.Fatal(err)
	}
	w.take(here, "cp "+file+" .")

	inside := regexp.MustCompile(`^docker compose exec -T (\S+) ([^>]+)(>.+)?$`)
	for _, s := range stepsOf(t, "../docs/operating/containers.md", "## Three members with Compose\n", 9) {
		switch found := inside.FindStringSubmatch(s.command); {
		case strings.HasPrefix(s.command, "docker load "): // see TestImage
		case s.command == "docker compose up -d":
			e.up()
		case found != nil && found[3] != "":
			w.take(here, fmt.Sprintf("echo '%s' %s", w.take(e.containers[found[1]], found[2]), found[3]))
		case found != nil:
			w.take(e.containers[found[1]], found[2])
		default:
			w.take(here, strings.Replace(s.command, "docker run --rm printq:VERSION", "printq", 1))
		}
	}
	printed := func() int {
		labels, _ := filepath.Glob(filepath.Join(e.containers["printer"].home, "paper", "0*"))
		return len(labels)
	}
	harness.Until(ctx, t, "the job is printed", func() bool { return printed() == 1 })
	w.take(here, "curl -fs -X POST localhost:8640/fix")

	// The computer now acts as another container: with a member's name, and with the one that all share.
	w.take(here, "curl -fs --cacert printq.pem --oauth2-bearer TOKEN https://printq-3:8631/v1/jobs/1")
	e.members["printq-1"].Kill()
	w.take(here, "curl -fs --retry 20 --retry-delay 1 --retry-all-errors --cacert printq.pem --oauth2-bearer TOKEN -H 'Idempotency-Key: 2' "+
		"--data-binary again https://printq:8631/v1/printers/labels/jobs")
	harness.Until(ctx, t, "the second job is printed", func() bool { return printed() == 2 })
	if said := w.take(here, "curl -s -w '%{http_code}' http://printq-2:8631/v1/jobs"); !strings.HasSuffix(said, "426") {
		t.Errorf("a request without TLS got %s", said)
	}
}

// up starts the services of the compose file.
func (e *engine) up() {
	var project struct{ Services map[string]service }
	if err := json.Unmarshal([]byte(e.take(e.byAddr[computer], e.tool+" config --format json")), &project); err != nil || len(project.Services) != 4 {
		e.t.Fatalf("the file has %d services: %v", len(project.Services), err)
	}
	names, volumes, resolver := slices.Sorted(maps.Keys(project.Services)), map[string]bool{}, "127.0.0.1 localhost\n"
	for i, name := range names {
		addr, s := fmt.Sprint("10.0.0.", i+1), project.Services[name]
		e.containers[name] = e.byAddr[addr]
		resolver += fmt.Sprintln(addr, name, strings.Join(s.Networks["default"].Aliases, " "))
		for _, port := range s.Ports {
			e.publish(net.JoinHostPort(port.HostIP, port.Published), fmt.Sprint(addr, ":", port.Target))
		}
	}
	for _, h := range e.byAddr {
		e.take(h, fmt.Sprintf("printf '%s' >/etc/hosts; echo 'multi on' >/etc/host.conf", resolver))
	}
	for _, name := range names {
		s, h := project.Services[name], e.containers[name]
		if s.Entrypoint != nil { // hosts share /tmp, so the paper goes to the home directory
			command := strings.ReplaceAll(strings.Join(slices.Concat(s.Entrypoint, s.Command), " "), "/tmp/", "")
			e.serve(h, buildTestPrinter(e.t)+"/"+command)
			continue
		}
		if len(s.Volumes) != 1 || s.Volumes[0].Target != "/var/lib/printq" || volumes[s.Volumes[0].Source] {
			e.t.Fatalf("%s has no volume of its own for its data: %v", name, s.Volumes)
		}
		volumes[s.Volumes[0].Source] = true
		env := "PRINTQ_DATA=/var/lib/printq PRINTQ_SERVER=/var/lib/printq" // the image's
		for key, value := range s.Environment {
			env += fmt.Sprintf(" %s='%s'", key, value)
		}
		e.take(h, "export "+env)
		e.members[name] = e.serve(h, "env "+env+" printq "+strings.Join(s.Command, " "))
	}
	harness.Until(e.ctx, e.t, "all members are ready", func() bool {
		return !slices.ContainsFunc(names, func(name string) bool {
			return e.members[name] != nil && e.run(e.byAddr[computer], "curl -fs http://"+name+":8631/readyz") != nil
		})
	})
}

// publish forwards a port of the computer to a container.
func (e *engine) publish(from, to string) {
	var relays sync.WaitGroup
	ctx, cancel := context.WithCancel(e.ctx)
	here := e.byAddr[computer]
	l := e.listen(here, from)
	e.t.Cleanup(func() { cancel(); l.Close(); relays.Wait() })
	relays.Go(func() {
		for {
			client, err := l.Accept()
			if err != nil {
				return
			}
			var member net.Conn
			if here.do(func() (err error) { member, err = net.DialTimeout("tcp", to, 10*time.Second); return err }) != nil {
				client.Close()
				continue
			}
			context.AfterFunc(ctx, func() { client.Close(); member.Close() })
			relays.Go(func() { io.Copy(client, member); client.Close() })
			relays.Go(func() { io.Copy(member, client); member.Close() })
		}
	})
}
