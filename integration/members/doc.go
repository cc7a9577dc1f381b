// Package members tests changes of a cluster's membership: members that join, leave, move or are upgraded, and members
// that must be refused.
package members
