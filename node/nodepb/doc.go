// Package nodepb has the messages between members, and what a member stores beside the queue.
package nodepb
