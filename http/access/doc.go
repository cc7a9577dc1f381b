// Package access finds out who a client is, and decides what it may do.
//
// # Who
//
// A [Gate] makes a [Caller] of each request:
//
//   - An access token names its user: "Authorization: Bearer TOKEN", or HTTP Basic with the token as the password and any
//     user name. Without TLS, a token is accepted only from the member's own host.
//   - If there is a directory, any other password of HTTP Basic is checked there, and the caller is a person with the
//     roles of their groups. A person who has signed in by a form or an OpenID provider shows a session instead.
//   - The administrator's socket, a file that only the daemon's user can open, and the administrator's token, which is
//     derived from the cluster's secret and counts only on the member's own host, stand for [queue.Administrator].
//   - Anybody else is a caller without a name. One in a network that was allowed for a printer may print there, and
//     in a trial, one on the member's own host may print anywhere. It owns nothing, but can see and cancel what it has sent:
//     see [Caller.Sent].
//     If its request is [Plain], it reaches only the printers that allow its network to do without TLS.
//
// # What
//
// The table in table.go names the right that each HTTP route, each IPP operation and each command needs. What is not in
// it is refused, and a server with a route that is not in it does not start. Rights are checked twice: when a request
// arrives, by [Gate.Enter], so that a client is asked for its token before it sends a document; and when a command is
// proposed or a document is opened, by a [Guard], when it is known which job or printer it is about. So a front door that
// forgets a check still lets nobody through.
//
// Tokens and people are looked up in what this member has applied, which takes about a microsecond. A member that is cut off from
// the others learns of a revocation when it is back.
package access
