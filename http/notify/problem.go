package notify

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

// The kinds of problems. A problem's key is its kind, a slash, and what it is about. Keys are stored in the targets.
const (
	kindDoubt   = "doubt"   // doubt/JOB/ID
	kindMember  = "member"  // member/ID
	kindPrinter = "printer" // printer/NAME
	kindBackup  = "backup"  // backup/
	kindJob     = "job"     // job/JOB/NEED
	kindQueue   = "queue"   // queue/PRINTER/NEED
	// The end of such a problem is not mailed.
	kindSupply = "supply" // supply/DEVICE/HASH, with a hash of the supply's name
	kindSite   = "site"   // site/NAME, which is absent
	kindClone  = "clone"  // clone/NAME
)

func kindOf(key string) string {
	kind, _, _ := strings.Cut(key, "/")
	return kind
}

// backupAge is the age from which the newest backup is a problem. The packaged timer makes one each night.
const backupAge = 48 * time.Hour

// A problem is something that needs a person.
type problem struct {
	// title contains no words of a user or a device, so that it can be a subject.
	title, details, remedy string
	// page is the console's page for it.
	page string
	// heading, if set, comes before the title in a letter. It names a printer as people know it.
	heading string
	// message is what the device says, which comes last.
	message string
	// grace is how long it must last before it is mailed, if that is longer than the target's delay.
	grace time.Duration
	// harmless means that it needs no mail for now. If it has had one, it is not over yet.
	harmless bool
}

// problems returns the problems that the target is to be told of, by key.
func (w *worker) problems() (map[string]problem, error) {
	printers, jobs, err := w.Node.Troubles()
	if err != nil {
		return nil, err
	}
	s := w.target.Settings
	problems := workProblems(s, printers, jobs)
	cluster := w.Node.Cluster()
	stuck, err := w.Node.StuckJobs()
	if err != nil {
		return nil, err
	}
	addStuckJobs(problems, s, stuck)
	sites, err := w.Node.TroubledSites()
	if err != nil {
		return nil, err
	}
	addSites(problems, s, sites)
	if len(s.Printers) == 0 {
		addClusterProblems(problems, cluster, time.Unix(0, w.target.Made), time.Now())
	}
	return problems, nil
}

// link returns the URL of the console, to which a page is appended.
func (n *Notifier) link(s *queuepb.TargetSettings) string {
	return cmp.Or(s.Mail.GetLink(), n.Link) + "/console/#/"
}

func reasonInWords(keyword string) string {
	if words := queue.Trouble(keyword); words != "" {
		return capital(words)
	}
	return "Cannot print (" + plain(cmp.Or(keyword, "no reason given"), 100) + ")"
}

// workProblems returns the problems of the printers that a target covers, by key.
func workProblems(s *queuepb.TargetSettings, printers []queue.StoppedPrinter, jobs []queue.DoubtfulJob) map[string]problem {
	problems := map[string]problem{}
	for _, p := range printers {
		if !slices.ContainsFunc(p.Serves, func(name string) bool { return queue.Covers(s, name) }) {
			continue
		}
		message := ""
		if s.Mail.JobNames {
			message = plain(p.Detail, 200)
		}
		title, remedy := "printer "+p.Name+" is stopped", "check its paper, supplies, power and network; its jobs print when it is ready"
		if p.Stuck != 0 {
			title = fmt.Sprintf("a device of printer %s is stopped with job %d", p.Name, p.Stuck)
		}
		var grace time.Duration
		if p.Reason == queue.WaitsForSite {
			grace, remedy = siteGrace, "run printq printer show "+p.Name+", which says why its site is not connected"
		} else if p.Reason == "other" { // often a setting, such as a device that is out of reach
			remedy = "run printq printer show " + p.Name + ", which says why; its jobs print when it is ready"
		}
		problems[kindPrinter+"/"+p.Name] = problem{
			heading: described(p.Name, p.Info, p.Location) + ": " + reasonInWords(p.Reason),
			title:   title, details: fmt.Sprintf("Jobs waiting: %d", p.Waiting), message: message,
			remedy: cmp.Or(plain(p.Remedy, 400), remedy), page: "printers/" + url.PathEscape(p.Name), grace: grace,
		}
	}
	for _, j := range jobs {
		if !queue.Covers(s, j.Printer) {
			continue
		}
		details := "Nobody knows whether this came out: " + j.Pages + named(s, j.Name)
		problems[fmt.Sprintf("%s/%d/%d", kindDoubt, j.Job, j.Doubt)] = problem{
			title: fmt.Sprintf("job %d at printer %s is in doubt", j.Job, j.Printer), details: details, remedy: j.Remedy, page: fmt.Sprint("jobs/", j.Job),
		}
	}
	return problems
}

// described names a printer by its description, if it has one, and its place.
func described(name, info, location string) string {
	text := cmp.Or(strings.TrimSpace(plain(info, 100)), name)
	if location != "" {
		text += " (" + plain(location, 100) + ")"
	}
	return text
}

func located(location string) string {
	if location == "" {
		return ""
	}
	return fmt.Sprintf(". Location: %q", plain(location, 100))
}

func named(s *queuepb.TargetSettings, job string) string {
	if !s.Mail.JobNames || job == "" {
		return ""
	}
	return fmt.Sprintf(". Job name: %q", plain(job, 200))
}

// stuckTitles say what is the matter with one job, or with the jobs of a printer.
var stuckTitles = map[queue.Need]string{
	queue.NeedFailed: "could not be printed", queue.NeedDuplicate: "may have been sent twice", queue.NeedStopping: "is stuck in a cancel, hold or move",
	queue.NeedRestored: "are held after a restore", queue.NeedDevice: "have no device", queue.NeedBlocked: "are blocked",
}

// addStuckJobs adds the jobs that need a person, although they are not in doubt and their printer may work.
func addStuckJobs(problems map[string]problem, s *queuepb.TargetSettings, jobs []queue.StuckJob) {
	for _, j := range jobs {
		if !queue.Covers(s, j.Printer) {
			continue
		}
		details := capital(plain(j.Cause, 400)) + located(j.Location)
		if j.StandsFor == 0 {
			problems[fmt.Sprintf("%s/%d/%s", kindJob, j.Job, j.Need)] = problem{
				title:   fmt.Sprintf("job %d at printer %s %s", j.Job, j.Printer, stuckTitles[j.Need]),
				details: details + named(s, j.Name), remedy: j.Remedy, page: fmt.Sprint("jobs/", j.Job),
			}
			continue
		}
		problems[fmt.Sprintf("%s/%s/%s", kindQueue, j.Printer, j.Need)] = problem{
			title:   fmt.Sprintf("the jobs of printer %s %s", j.Printer, stuckTitles[j.Need]),
			details: fmt.Sprintf("%s. Jobs waiting: %d", details, j.StandsFor), remedy: j.Remedy, page: "printers/" + url.PathEscape(j.Printer),
		}
	}
}

// addClusterProblems adds lost members and an old backup. A cluster without any backup has backupAge from the time at
// which the target was added.
func addClusterProblems(problems map[string]problem, c node.ClusterStatus, added, now time.Time) {
	for _, m := range c.Members {
		if m.ID == c.ID || m.Connected && !m.CutOff || m.Leaving {
			continue
		}
		p := problem{
			title:   fmt.Sprintf("member %d is lost", m.ID),
			details: fmt.Sprintf("The leader has no contact with it at %s. Further failures that the cluster survives: %d", plain(m.Peer, 100), c.Tolerates),
			remedy:  fmt.Sprintf("start it; or if its machine or disk is lost, run printq member replace %d", m.ID), page: "servers",
		}
		if m.Running {
			p.remedy = "it runs, so check the network and the firewall; printq status says more"
		} else if m.Silent {
			p.remedy = "it hangs, or has lost power or its network: restart or kill its process, or check its machine"
		}
		problems[fmt.Sprintf("%s/%d", kindMember, m.ID)] = p
	}
	if now.Sub(cmp.Or(c.Backup, added)) > backupAge {
		details := "There is none"
		if !c.Backup.IsZero() {
			details = "The newest is from " + c.Backup.UTC().Format("2006-01-02 15:04 UTC")
		}
		problems[kindBackup+"/"] = problem{
			title: "there is no backup from the last two days", details: details, page: "servers",
			remedy: "run printq backup, and look at the journal of printq-backup.service",
		}
	}
}
