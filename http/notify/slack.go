package notify

import (
	"fmt"
	"regexp"

	"printq/queue"
)

// A slackMessage is the body that the incoming webhooks of Slack and Mattermost accept. Both refuse one without text.
type slackMessage struct {
	Text string `json:"text"`
}

// slackEvents has the words for each type of event about a job.
var slackEvents = map[string]string{
	"job.completed": "is completed", "job.canceled": "was canceled", "job.aborted": "was aborted",
	"job.failed": "could not be printed, and is held", "job.in_doubt": "is in doubt: look at the paper, and say what came out",
}

// slackMessageOf words an event. The link is that of the console, to which a page is appended.
func slackMessageOf(e *event, link string) slackMessage {
	d := e.Data
	switch e.Type {
	case "test":
		return slackMessage{"This is a test of printq. Nothing needs to be done. " + link}
	case "cluster.restored":
		return slackMessage{"The cluster was restored from a backup. Jobs may be held, or unknown. " + link + "jobs"}
	case "site.absent", "site.back", "site.cloned":
		return slackMessage{slackSiteText(e) + ". " + link + "sites"}
	case "events.lost":
		return slackMessage{"Some events were deleted from the log before they could be posted here. " + link + "jobs"}
	}
	text := fmt.Sprintf("Job %d at printer %s %s", d.Job, literal(d.Printer), slackEvents[e.Type])
	switch {
	case e.Type == "job.completed" && d.Doubt != nil:
		text += ", but " + d.Doubt.pieces() + " may be missing or printed twice"
		if g := (queue.Progress{Unit: d.Doubt.Unit, Earlier: d.Doubt.Earlier}); d.Doubt.counted() && g.Earlier != nil {
			text += ", and so may " + g.InDoubtEarlier()
		}
	case e.Type == "job.in_doubt" && d.Doubt.counted():
		text += " of " + d.Doubt.pieces()
	case e.Type != "job.in_doubt" && d.Reason != "":
		text += " (" + literal(d.Reason) + ")"
	}
	if d.Output == "sent" {
		text += ". It was only sent: the printer has not confirmed every page"
	}
	return slackMessage{fmt.Sprintf("%s. %sjobs/%d", text, link, d.Job)}
}

func (d *doubt) counted() bool { return d != nil && d.Unit != "" && d.AtLeast != nil }

// pieces names what is in doubt, such as "labels 4 to 6".
func (d *doubt) pieces() string {
	switch {
	case !d.counted():
		return "pages"
	case d.AtMost > *d.AtLeast+1:
		return fmt.Sprintf("%s %d to %d", queue.Progress{Unit: d.Unit}.Units(), *d.AtLeast+1, d.AtMost)
	}
	return fmt.Sprintf("%s %d", d.Unit, d.AtMost)
}

var notInNames = regexp.MustCompile(`[^A-Za-z0-9._-]`)

// literal returns a name or a keyword as a code span, without any character that could begin a mention or a link. No way of
// escaping those works in both programs, and Mattermost's Markdown cannot be turned off.
func literal(name string) string {
	return "`" + notInNames.ReplaceAllString(plain(name, 200), "?") + "`"
}
