// Package disk makes changes to files durable, and measures free space.
package disk
