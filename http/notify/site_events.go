package notify

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"printq/queue"
	"printq/queue/queuepb"
)

// siteEvents has the type of event for each type of log line about a site that is one.
var siteEvents = map[string]string{"site-absent": "site.absent", "site-back": "site.back", "site-cloned": "site.cloned"}

func isAboutSite(raw queue.Line) bool {
	return raw.Job == 0 && bytes.Contains(raw.JSON, []byte(`,"type":"site-`))
}

// siteEventOf returns nil if the line is no event, or if the target covers only printers elsewhere.
func siteEventOf(l *line, s *queuepb.TargetSettings) *event {
	d := data{Seq: l.Seq, Site: l.Site, Since: l.Since, Printers: covered(s, l.Printers)}
	if siteEvents[l.Type] == "" || len(s.Printers) > 0 && len(d.Printers) == 0 {
		return nil
	}
	return &event{id: l.id("evt"), Type: siteEvents[l.Type], Timestamp: l.Time, Data: d}
}

// covered returns those of the printers that a target covers.
func covered(s *queuepb.TargetSettings, printers []string) []string {
	return slices.DeleteFunc(slices.Clone(printers), func(name string) bool { return !queue.Covers(s, name) })
}

// mergeSites makes one step of the events about sites that follow each other and have the same type. People read them, and all sites
// go together when the cluster's own line fails.
func mergeSites(steps []step) (merged []step) {
	var last *event
	for _, s := range steps {
		switch {
		case last != nil && (s.event == nil || s.event.Type == last.Type):
			merged[len(merged)-1].seq = s.seq
			if s.event != nil {
				last.moreSites = append(last.moreSites, s.event.Data.Site)
			}
			continue
		case s.event != nil && s.event.Data.Site != "":
			last = s.event
		default:
			last = nil
		}
		merged = append(merged, s)
	}
	return merged
}

// slackSites has the words for one site and for several, for each type of event.
var slackSites = map[string][2]string{
	"site.absent": {"is absent, so nothing prints there", "are absent, so nothing prints there"},
	"site.back":   {"is back", "are back"},
	"site.cloned": {"is cloned, and is refused until it joins with a new code", "are cloned, and are refused until they join with a new code"},
}

func slackSiteText(e *event) string {
	literals := func(names []string) string {
		names = slices.Clone(names)
		for i, name := range names {
			names[i] = literal(name)
		}
		return firstNames(names)
	}
	words := slackSites[e.Type]
	if len(e.moreSites) > 0 {
		return fmt.Sprintf("%d sites %s: %s", 1+len(e.moreSites), words[1], literals(append([]string{e.Data.Site}, e.moreSites...)))
	}
	text := "Site " + literal(e.Data.Site) + " " + words[0]
	if len(e.Data.Printers) > 0 {
		text += ". Printers: " + literals(e.Data.Printers)
	}
	return text
}

// firstNames lists up to maxListed names, and counts the others.
func firstNames(names []string) string {
	if len(names) > maxListed {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxListed], ", "), len(names)-maxListed)
	}
	return strings.Join(names, ", ")
}
