// Package queuepb has the commands of the log and the records of the state, as Protocol Buffers.
package queuepb
