// Package consensus is the part of a member that decides. It joins raft, the log and the queue's state, and does no I/O
// of its own.
//
// A [Core] has no goroutine, no clock and no socket. In production a node.Node drives it, in tests a simulation.
// Whoever drives it calls all methods from one goroutine, and:
//
//  1. tells it what happens: Tick at a steady pace, Receive for each frame from another member, Connected and Disconnected,
//     Propose and Barrier for clients, Decide for the driver of the printers;
//  2. calls Step afterwards, until it reports that nothing is left to do;
//  3. ends the member when a method returns an error;
//  4. keeps what [Core.Quarantine] and [Core.Promises] return for the next run, and starts none after ErrRolledBack.
//
// In return:
//
//   - Nothing is answered, to a client or to a member, before what it rests on is synced here.
//   - A request that was answered without an error is synced on a majority of the members and applied here.
//   - The driver hears only of entries that were committed while this member leads, never of a replay or a snapshot (R6).
//   - Every queue has a limit. What does not fit is refused with ErrFull.
//
// # Files
//
//   - The Core and its interfaces: doc.go, core.go, shell.go, errors.go.
//   - Saving and applying entries: ready.go, apply.go, batch.go, storage.go, snapshots.go, documents.go, lines.go.
//   - Write requests: requests.go, in_order.go, forward.go, proposals.go, copies.go, retry_advice.go.
//   - Reads and status: reads.go, readers.go, jobs.go, status.go.
//   - Communication between members: frame.go, peers.go, links.go, lag.go.
//   - Leadership and failover: leadership.go, failover.go, transfer.go, watched.go.
//   - Membership: membership.go, spare.go.
//   - Fitness to lead (R32): shortage*.go, stall.go, pace.go, open_files.go, return_delay.go, reach*.go, probe.go,
//     standing.go, unreached.go.
//   - Rolled-back or damaged data (R14, R35): history.go, promises.go, quarantine.go, damage.go, data_lost.go.
//   - Time (R31): clock*.go.
//   - Disk space and memory (R33): space*.go.
package consensus
