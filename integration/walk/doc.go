// Package walk takes a seeded random walk of requests, printer faults and leader failures against real processes, and
// checks the paper.
//
// The check reads the emulated printers' output, and the audit log for what printq and people have declared. It shares
// no code with the state machine, and asks two things. Is the paper as the log declares? And did each label or sheet of a
// completed job come out once, unless a policy or a person has allowed otherwise? Most doubts at socket: printers are answered
// by a person who knows only the paper and the words of the question, and that answer allows nothing.
//
//	PRINTQ_FULL=1 go test ./integration/walk -run TestWalk -v -seed 7 -for 5m
//	PRINTQ_FULL=1 go test ./integration/walk -run TestWalk -v -steps flicker,resolve -program /usr/bin/printq
//	PRINTQ_LONG=1 go test ./integration/walk -v -timeout 1h
//
// A seed fixes the random choices, but not the timing of the processes, so a failure may need several runs to come back.
package walk
