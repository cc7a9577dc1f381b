package queue

// This file says where a job's next attempt begins.

// rewind sets the job's progress to where its next attempt begins.
func (j *job) rewind() { j.Printed = j.Start }

// keepProgress lets the next attempt begin after what is out.
func (j *job) keepProgress() { j.Start = j.Printed }
