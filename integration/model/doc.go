// Package model searches everything that can happen to a few jobs on one or two devices, and checks the invariants of
// docs/internals/rules.md in every state.
//
// It is a breadth-first search. A move is anything that may happen next: a proposal commits, perhaps in a later term;
// a request reaches a device, late, twice or not at all; its answer is lost; a new leader is elected while the old one
// goes on; a client cancels, holds, releases, moves, reprints or resolves a job; a device forgets its mark; a document
// cannot be read; a backup is restored as a new cluster; the line to a site is cut, or its agent restarts.
//
// The code that makes the decisions is production code: queue.State, printer.Core and device.Fence. The package adds
// the network between them, the paper, devices without a fence, an agent, printers that keep several jobs in a buffer, and a number
// of bugs that the search must find.
//
// A state consists of the queue's records (a node), one driver for each device in each term, the devices with their
// paper, and whatever is still under way. It also says how often each unit may come out by now, which follows from
// what happened and what clients asked for, not from what the queue decided.
//
// The searches are in searches_*_test.go. Those whose names begin with "larger" need -full, minutes and some GB.
//
// The search also shows what R10 cannot detect after a rollback of all disks: a job that goes to another device than the one that has
// printed it, a device that has lost its mark as well, and all devices without fencing. If the rollback loses the plan of a job with
// several copies, a mark at the first sheet of a copy other than the last is taken for that whole copy.
//
// Only the simulation checks R14, R22 and R39, and the misused codes, clones and alarms of sites. Neither checks a pool's refusals (R30) or
// the warning pages-dropped (R27), which have tests in the packages queue and printer.
package model
