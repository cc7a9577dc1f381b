package view

import (
	"testing"

	"printq/queue"
)

func TestModelOfDevice(t *testing.T) {
	for about, want := range map[string]string{
		`"HP LaserJet 4250" answers PJL and counts pages`:                           "HP LaserJet 4250",
		`"Brother HL:84U \"B\" 2" answers PJL, but has no page counter`:             `Brother HL:84U "B" 2`,
		`"" answers PJL and counts pages`:                                           "",
		"Kyocera P3145: keeps a list of jobs, in which each job is found again":     "Kyocera P3145",
		"imageRUNNER 1643: does not support Create-Job, so each job is one request": "imageRUNNER 1643",
		"an IPP printer: driven with class=blind, so each job is one request":       "",
		"an LPD queue: a job is completed when the server has accepted it":          "",
		"cannot answer": "",
	} {
		for _, agent := range []string{"", "at site north: ", "a print head: "} {
			if got := deviceOf(&queue.Device{About: agent + about}).Model; got != want {
				t.Errorf("%s: got %q, want %q", agent+about, got, want)
			}
		}
	}
}
