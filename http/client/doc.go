// Package client prints on a printq cluster, exactly once, also while its members fail. It depends on the standard library
// alone. docs/programming.md is the guide, and says how to import it.
//
// Make one [Client] with [New], and share it. [Client.Submit] returns when the cluster has the job, and [Client.Wait] when the
// job has ended or needs a person. [Client.Tail] reads the audit log. [Client.Call] reaches the other routes of the HTTP API,
// whose types are in package [printq/http/api].
//
// # Retries
//
// Any member can answer any request. A request goes to the server that answered last. If that server cannot be reached, answers
// 503 or is silent for some seconds, the request goes to the next one, until the client's timeout. After a 507 it goes on, too,
// until all servers that can be reached have given one. A request that may have been carried out is repeated only if that is
// safe: if it only reads, or has an idempotency key.
//
// # The caller's duties
//
//  1. Derive [Ticket.Key] from your own data, such as an order number, if your program may repeat a submit after it has
//     crashed. The automatic key covers only the retries of one call.
//  2. After [ErrUnknown], repeat the submit with the same key, or look for it with [Client.JobByKey]. Under a new key it may
//     print twice.
//  3. After [ErrNeedsPerson], tell a person. Do not submit the document again, and do not guess what is on the paper.
//
// # Errors
//
// Match errors with [errors.Is] and the variables of this package. What a server has refused also is an [*api.Problem] for
// [errors.As], whose Type and Code tell more.
package client
