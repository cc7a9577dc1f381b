package http

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"

	"printq/node"
	"printq/queue"
)

// statusMetrics are the gauges that say what printq status says, for alerts.
func statusMetrics() (list []nodeMetric) {
	labeled := func(name, help string, labels prometheus.Labels, value func(*reading) float64) {
		list = append(list, nodeMetric{prometheus.NewDesc("printq_"+name, help, nil, labels), prometheus.GaugeValue, value})
	}
	gauge := func(name, help string, value func(*reading) float64) { labeled(name, help, nil, value) }

	gauge("ready", "1 if this member exchanges messages with a leader and both accept documents, else 0.",
		func(r *reading) float64 { return oneIf(r.ready == nil) })
	gauge("refusing_documents", "1 if this member or its leader is short of disk space or open files, or any member is short of memory, else 0.",
		func(r *reading) float64 {
			return oneIf(errors.Is(r.ready, node.ErrDiskFull) || errors.Is(r.ready, node.ErrOpenFiles))
		})
	gauge("alarms", "Alarms of this member. printq status lists them.",
		func(r *reading) float64 { return float64(len(r.cluster.Alarms)) })
	gauge("failures_tolerated", "How many more members may fail before nothing is accepted and nothing prints; below 0: so many have to come back.",
		func(r *reading) float64 { return float64(r.cluster.Tolerates) })
	gauge("backup_timestamp_seconds", "When the newest stored backup was begun, in Unix time; 0: there is none.",
		func(r *reading) float64 { return float64(max(0, r.cluster.Backup.Unix())) })
	gauge("oldest_waiting_job_age_seconds", "Time since the oldest pending or stopped job was submitted, or released at a printer; 0: there is none. Held jobs do not count.",
		func(r *reading) float64 {
			if r.cluster.OldestWaiting.IsZero() {
				return 0
			}
			return max(0, r.at.Sub(r.cluster.OldestWaiting).Seconds())
		})
	gauge("printers_stopped_with_jobs", "Stopped printers that have pending or stopped jobs, and other printers with a job at a device that cannot print.",
		func(r *reading) float64 { return float64(r.Printers.StoppedWithJobs) })
	gauge("printers_redirected", "Printers that an operator has redirected to another.",
		func(r *reading) float64 { return float64(r.Printers.Redirected) })

	for state, count := range map[string]func(*reading) int{
		"idle":       func(r *reading) int { return r.Printers.Idle },
		"processing": func(r *reading) int { return r.Printers.Processing },
		"paused":     func(r *reading) int { return r.Printers.Paused },
		"stopped":    func(r *reading) int { return r.Printers.Stopped },
	} {
		labeled("printers", "Printers by state: idle, processing, paused (by a person) or stopped (no device can print).",
			prometheus.Labels{"state": state}, func(r *reading) float64 { return float64(count(r)) })
	}
	for _, need := range queue.Needs() {
		labeled("jobs_needing_person", "Jobs that only a person can make move, by cause: in-doubt, failed, restored, possible-duplicate, cannot-stop, "+
			"printer-stopped, no-device or blocked. Deliberate holds and pauses do not count.",
			prometheus.Labels{"cause": string(need)}, func(r *reading) float64 { return float64(r.Printers.Needs.Of(need)) })
	}
	for _, state := range []string{"up", "cut_off", "down"} {
		labeled("members", "Members by state, as far as this one knows: up, cut_off (runs, but cannot exchange messages with the leader) or down.",
			prometheus.Labels{"state": state}, func(r *reading) (n float64) {
				for _, m := range r.cluster.Members {
					n += oneIf(memberState(m) == state)
				}
				return n
			})
	}
	return list
}

func memberState(m node.MemberStatus) string {
	switch {
	case m.CutOff:
		return "cut_off"
	case m.Running:
		return "up"
	}
	return "down"
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}
