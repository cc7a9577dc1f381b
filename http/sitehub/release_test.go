package sitehub

import (
	"strings"
	"testing"
	"time"

	"printq/printer/site"
	"printq/printer/site/tunnel"
)

func TestIsTooOld(t *testing.T) {
	for software, old := range map[string]bool{
		"0.14.0": true, "0.15.0-dev.20270104000000.g19b797c": true, "0.16.0-dev": false, "0.16.1": false, "0.100.0": false, "1.0.0": false, "custom": false,
	} {
		if got := isTooOld(tunnel.Hello{Software: software, System: "linux"}); got != old {
			t.Errorf("%s: too old is %v", software, got)
		}
	}
	if !isTooOld(tunnel.Hello{Software: "dev"}) {
		t.Error("an agent that names no system is accepted")
	}
}

func TestOldAgentIsRefusedUntilItIsUpgraded(t *testing.T) {
	const advice = "the agent has printq 0.15.0, and the cluster needs 0.16 or later: upgrade printq"
	c := newCluster(t, 2)
	o := c.join("shop")
	o.Version = "0.15.0"
	a, stop := c.run(o)
	await(t, "the agent's status", func() bool { return strings.Contains(a.Status().Problem, advice) })
	await(t, "the leader's report", func() bool {
		all, _ := c.hubs[1].Connections(t.Context())
		return strings.Contains(all["shop"].Refusal, advice)
	})
	if answer, err := c.hubs[0].answer(t.Context(), nil); string(answer) != "{}" || c.hubs[0].Reaches("shop") {
		t.Errorf("a member of 0.16 is told %s, %v", answer, err)
	}
	stop()

	o.Version = "0.16.0"
	_, stop = c.run(o)
	c.awaitTunnels("shop", true)
	stop()
	c.awaitTunnels("shop", false)
	if all, err := c.hubs[1].Connections(t.Context()); len(all) > 0 || err != nil {
		t.Errorf("after the upgrade, the leader reports %+v, %v", all, err)
	}
}

func TestOldAgentUsesUpNoCode(t *testing.T) {
	c := newCluster(t, 1)
	o, code := site.Options{Dir: t.TempDir(), Version: "0.15.0"}, c.invite("shop", time.Hour)
	if err := site.Join(t.Context(), o, code); err == nil || !strings.Contains(err.Error(), "upgrade printq") {
		t.Fatalf("an old agent joins: %v", err)
	}
	o.Dir, o.Version = t.TempDir(), "0.16.0"
	if err := site.Join(t.Context(), o, code); err != nil {
		t.Errorf("after the upgrade: %v", err)
	}
}
