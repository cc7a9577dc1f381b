// Package harness runs clusters of printq processes for tests, and audits what they print.
//
// A test package calls [Main] from its TestMain. A test then starts a cluster, makes something go wrong, and ends with
// an audit:
//
//	ctx := harness.Within(t, time.Minute)
//	c := harness.StartCluster(ctx, t)
//	c.Printer(ctx, "office", "?delay=5ms")
//	c.MustSubmit(ctx, c.Client, harness.TextOf("office", "report", 100, 1))
//	leader := c.Leader(ctx)
//	c.Kill(leader)
//	c.Start(leader)
//	c.Audit(ctx)
//
// The audit requires that every acknowledged document came out exactly as it was sent, and that all members have the
// same log. It reads the trays' ledgers, not what printq reports. This package's own tests show that it finds
// violations. Package press audits the other kinds of devices.
//
// To run another build of printq, set [Member.Program] before the member starts.
//
// Functions that return no error fail the test, so only the test's goroutine may call them. Members end with their
// test. Tests and test packages can run in parallel: each cluster has its own folder and ports.
package harness
