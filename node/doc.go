// Package node is one member of a cluster: its data directory, its store, the snapshots that members send each other,
// and the goroutines around the [consensus.Core], which decides.
//
// What a caller can rely on:
//
//   - A request that was answered without an error is synced on a majority of the members and applied here: a read here
//     sees it.
//   - ErrNoQuorum and ErrFull mean that nothing was proposed. ErrUnknown means that nobody knows yet; a retry with the same
//     idempotency key finds out.
//   - A write or a sync that fails ends Run with an error: a member that cannot write does not go on.
//   - Neither the replay at the start nor a snapshot drives a printer.
//
// # Packages below
//
//	consensus  Raft, proposals and reads, without I/O
//	peer       the authenticated transport between members
//	authority  the cluster's certificate authority
//	backup     the envelope of a backup
//	audit      reads the lines of the audit log, and adds up usage
//	nodepb     the messages between members
package node
