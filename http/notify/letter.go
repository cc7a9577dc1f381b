package notify

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"time"
)

// A letter is a mail in plain text.
type letter struct {
	// id is the unique part of its Message-ID, by which mail programs recognize a second copy.
	id            string
	date          time.Time
	subject, body string
}

func newLetter(subject, body, target string) *letter {
	return &letter{rand.Text(), time.Now(), "printq: " + subject, body + signature(target)}
}

// maxListed is how many problems of one kind a letter describes, and how many it names as over.
const maxListed = 20

// A wording has the words for a kind of problem: for a number of them, and for one that is over.
type wording struct {
	kind       string
	one, many  string
	over, page string
}

// wordings are in the order of urgency.
var wordings = []wording{
	{kindDoubt, "1 job in doubt", "%d jobs in doubt", "the doubt about job %s is settled", "doubt"},
	{kindJob, "1 job needs a person", "%d jobs need a person", "job %s was dealt with", "jobs"},
	{kindMember, "1 member lost", "%d members lost", "member %s is back, or was removed", "servers"},
	{kindClone, "1 site cloned", "%d sites cloned", "site %s has joined again, or was removed", "sites"},
	{kindSite, "1 site absent", "%d sites absent", "site %s is no longer absent", "sites"},
	{kindPrinter, "1 printer stopped", "%d printers stopped", "printer %s is no longer stopped", ""},
	{kindQueue, "jobs stuck at 1 printer", "jobs stuck at %d printers", "what held up the jobs of printer %s is over", ""},
	{kindBackup, "no recent backup", "", "there is a recent backup again%s", "servers"},
}

func ofKind(keys []string, kind string) []string {
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return kindOf(key) != kind })
}

func (w wording) count(n int) string {
	if n == 1 {
		return w.one
	}
	return fmt.Sprintf(w.many, n)
}

// writeLetter returns the mail about the problems that began and ended.
func writeLetter(problems map[string]problem, began, ended []string, target, link string) *letter {
	var body strings.Builder
	var counts, over []string
	for _, w := range wordings {
		keys := ofKind(began, w.kind)
		if len(keys) > 0 {
			counts = append(counts, w.count(len(keys)))
		}
		for _, key := range keys[:min(len(keys), maxListed)] {
			problems[key].write(&body, link)
		}
		if len(keys) > maxListed {
			fmt.Fprintf(&body, "And %d more, %s in all: %s%s\n\n", len(keys)-maxListed, w.count(len(keys)), link, w.page)
		}
	}
	if low := ofKind(began, kindSupply); len(low) > 0 {
		counts = append(counts, writeSupplies(&body, problems, low, link))
	}
	for _, w := range wordings {
		keys := ofKind(ended, w.kind)
		for _, key := range keys[:min(len(keys), maxListed)] {
			over = append(over, fmt.Sprintf(w.over, strings.Split(key+"/", "/")[1]))
		}
	}
	if len(ended) > 0 {
		fmt.Fprintf(&body, "Resolved:\n  %s\n", strings.Join(over, "\n  "))
		if len(ended) > len(over) {
			fmt.Fprintf(&body, "  and %d more\n", len(ended)-len(over))
		}
		fmt.Fprintf(&body, "  %s\n\n", link)
		counts = append(counts, fmt.Sprintf("%d resolved", len(ended)))
	}
	subject := strings.Join(counts, ", ")
	switch {
	case len(began) == 1 && len(ended) == 0:
		subject = problems[began[0]].title
	case len(began) == 0 && len(ended) == 1 && len(over) == 1: // a newer program may have told of another kind
		subject = "resolved: " + over[0]
	case len(began) == 0 && len(ended) > 1:
		subject = fmt.Sprintf("%d problems resolved", len(ended))
	}
	return newLetter(subject, body.String(), target)
}

func (p problem) write(body *strings.Builder, link string) {
	if p.heading != "" {
		fmt.Fprintf(body, "%s.\n  %s. %s.\n", p.heading, capital(p.title), p.details)
	} else {
		fmt.Fprintf(body, "%s.\n  %s.\n", capital(p.title), p.details)
	}
	fmt.Fprintf(body, "  What to do: %s\n  %s%s\n", p.remedy, link, p.page)
	if p.message != "" {
		fmt.Fprintf(body, "  Technical detail: %s\n", p.message)
	}
	body.WriteString("\n")
}

func testLetter(target, link string) *letter {
	return newLetter("test", "This is a test. Nothing needs to be done.\n  "+link+"\n\n", target)
}

func signature(target string) string {
	return "-- \nSent by printq to its notification target " + target + ".\n"
}

func capital(text string) string { return strings.ToUpper(text[:1]) + text[1:] }
