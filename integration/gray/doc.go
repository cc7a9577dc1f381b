// Package gray tests members that run but half work: gray failures of their network, disk, renderer and clock. Each member has
// network and mount namespaces of its own, which takes Linux and root. Tests judge by the paper, the alarms and /readyz while the fault
// lasts. They log how long things take, and assert no durations.
package gray
