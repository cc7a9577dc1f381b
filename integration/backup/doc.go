// Package backup tests backup, restore and recover with real processes: that no page prints twice, that the old cluster is
// refused, and that bad files, full disks and crashes harm nothing.
package backup
