// Package sites tests printers at other sites with real processes: members, agents, HAProxy and tinyproxy.
//
// The tests run in a network namespace of their own, which stands for the data center and the internet. A shop has three further
// namespaces, and all shops have the same private addresses:
//
//	members, HAProxy ── line ── router ─┬─ computer  192.168.1.10       the agent
//	203.0.113.1                 NAT     └─ devices   192.168.1.50 to 54 printers, and a proxy at 192.168.1.2
//
// The router lets nothing in. The line passes IP packets through the test's process, which can delay them: not every kernel has netem.
//
// TestSiteCampaign takes -seed, and prints 5,000 pages with PRINTQ_LONG=1. TestSiteFigures is the benchmark, and runs only with -sites.
//
// In the tests whose names begin with TestWindows, the agents are printq.exe under Wine.
package sites
