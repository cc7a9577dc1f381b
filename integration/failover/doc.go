// Package failover tests that a cluster keeps every acknowledged job when members are killed, paused or stopped, and when
// their disks fill up or are restored from a backup.
package failover
