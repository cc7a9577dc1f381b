package check

import (
	"maps"
	"slices"

	"printq/printer/codec/dialect"
	"printq/printer/device"
)

// A Verdict is what a record shows.
type Verdict struct {
	Findings []Finding `json:"findings"`
	// Promise is the keyword of what printq can promise with Options. It is empty if the record shows too little for any advice.
	Promise string `json:"promise"`
	// Sentence says the promise in words, or why there is none.
	Sentence string `json:"sentence"`
	// Options are the options that the printer's URI should have, and with an empty value those that it should not. See [Verdict.URI].
	Options map[string]string `json:"options,omitempty"`
}

// A Finding is the answer to one question about the printer.
type Finding struct {
	Topic string `json:"topic"`
	// Result is good, note (worth knowing, and printq allows for it), bad, or unknown (the step was skipped or showed nothing).
	Result string `json:"result"`
	Text   string `json:"text"`
}

// The values of Finding.Result.
const (
	good    = "good"
	note    = "note"
	bad     = "bad"
	unknown = "unknown"
)

// A judge collects the findings of a record.
type judge struct {
	Record
	dialect  *dialect.Dialect
	findings []Finding
}

// Judge says what a record shows. It depends on nothing but the record.
func Judge(r Record) Verdict {
	j := &judge{Record: r, dialect: dialectNamed(r.Language)}
	switch {
	case !r.Finished || j.dialect == nil:
		return j.noAdvice("The check was not finished, so it promises nothing.")
	case slices.ContainsFunc(r.Steps, func(s Step) bool { return s.Truncated }):
		return j.noAdvice("The printer's reports changed more often than a record holds, so the check promises nothing. Did somebody else print on it?")
	case len(r.step(stepFirst).seen()) == 0:
		j.find(topicRoll, j.roll)
		return j.noAdvice("The first {sheet} did not come out, so the check promises nothing. The printer may speak another language, " +
			"be out of {paper}, or be serving another computer." + j.securePrinting())
	}
	j.find(topicRoll, j.roll)
	j.find(topicPrinting, j.printing)
	j.find(topicQueries, j.queries)
	if j.worst(topicQueries) == bad {
		j.findJobs()
		if j.dialect == dialect.QL {
			return j.noAdvice("Without its state, printq cannot notice a wrong roll. On the network, the printer must answer SNMP requests. Then run the check again.")
		}
		return j.advise(device.PromiseSent, j.withoutQueries())
	}
	j.findAll()
	return j.decide()
}

// find adds a finding, unless the topic does not apply to the printer.
func (j *judge) find(topic string, f func() (result, text string)) {
	if result, text := f(); result != "" {
		j.findings = append(j.findings, Finding{topic, result, j.dialect.Words(text)})
	}
}

// worst returns bad or else unknown if any of the topics has that result, and good otherwise.
func (j *judge) worst(topics ...string) string {
	for _, result := range []string{bad, unknown} {
		if slices.ContainsFunc(j.findings, func(f Finding) bool { return f.Result == result && slices.Contains(topics, f.Topic) }) {
			return result
		}
	}
	return good
}

func (j *judge) is(topic, result string) bool {
	return slices.ContainsFunc(j.findings, func(f Finding) bool { return f.Topic == topic && f.Result == result })
}

// decide returns the strongest promise whose assumptions the findings support. A printer cannot confirm jobs if it reports a sheet
// while it has no paper, more than earlyMs before the sheet comes out, or that did not come out. A counter that resets after a power
// failure is acceptable, because the driver never relies on a counter across a restart.
func (j *judge) decide() Verdict {
	switch j.dialect {
	case dialect.PJL:
		return j.decidePJL()
	case overIPP:
		return j.decideIPP()
	}
	// options has the printer asked in its own language.
	options := map[string]string{"status": j.Language, "pjl": "off", "confirm": "", "count": ""}
	if j.dialect == dialect.QL {
		delete(options, "confirm") // the check does not judge its phases
	}
	support := j.support()
	if support == good {
		maps.Copy(options, j.dialect.Confirming)
		if j.dialect == dialect.ESCPOS && j.is(topicCounter, good) {
			options["count"] = "on"
		}
		if j.dialect.AskCount != "" {
			return j.advise(device.PromiseCounted, options)
		}
		v := j.advise(device.PromiseConfirmed, options)
		if j.is(topicCounter, good) {
			v.Sentence += " If the counter shows that the whole receipt is out after a failover, the receipt is confirmed instead of in doubt."
		}
		return v
	}
	maps.Copy(options, j.dialect.Watching)
	v := j.advise(j.unconfirmed(), options)
	if support == unknown {
		v.Sentence += " This printer may be able to do more. " + runAgain
	}
	return v
}

const (
	runAgain = "A step was skipped or showed nothing: run the check again with all steps."
	notYet   = "Nothing speaks against this printer, but the check cannot promise anything yet. " + runAgain
)

// support says whether the findings support all that the driver assumes when it confirms or counts.
func (j *judge) support() string {
	topics := []string{topicPrinting, topicReceipt, topicTiming, topicWithoutPaper}
	optional := []string{topicWithCoverOpen, stepDrawer, stepRunOut}   // these may be skipped, but must not fail
	if s := j.step(stepCopies); s.confirmed() > 0 || s.counted() > 0 { // otherwise no report about the copies was false
		optional = append(optional, stepCopies)
	}
	if j.dialect.AskCount != "" {
		topics = append(topics, topicCounter, topicLag, topicDouble, topicFeed, topicConnections, topicPower, topicRestart)
		optional = append(optional, topicRepeat)
	}
	if j.dialect.Confirming == nil || j.worst(optional...) == bad {
		return bad
	}
	return j.worst(topics...)
}

// decidePJL differs because the driver uses the counter of every printer that it may ask.
func (j *judge) decidePJL() Verdict {
	options := map[string]string{"status": "", "confirm": "", "count": "", "pjl": "on"}
	switch support := j.support(); {
	case !j.has(hasCount):
		return j.advise(j.unconfirmed(), options)
	case support == bad:
		return j.advise(device.PromiseSent, j.withoutQueries())
	case support == unknown: // no reason to stop asking the printer
		return j.noAdvice(notYet)
	}
	if !j.is(topicLag, good) || j.is(topicDouble, note) {
		options["start"] = "" // with it, the counter is trusted to the page
	}
	if j.uptimeRunsOn() {
		options["snmp"] = "off"
	}
	return j.advise(device.PromiseCounted, options)
}

// unconfirmed returns the promise at a printer that is asked only for its state. It must have told the truth without paper.
func (j *judge) unconfirmed() device.Promise {
	if j.is(topicPaper, good) && !j.is(topicCover, bad) {
		return device.PromiseWatched
	}
	return device.PromiseSent
}

// withoutQueries returns the options with which the printer is asked nothing.
func (j *judge) withoutQueries() map[string]string {
	options := map[string]string{"status": "", "confirm": "", "count": "", "pjl": "off"}
	switch {
	case j.Language == "zpl": // speaks=zpl alone is polled with ~HS
		options["speaks"], options["poll"] = j.Language, "off"
	case j.Language != "pjl":
		options["speaks"] = j.Language
	case !j.stray(stepStray) && (j.answers() || !j.stray(stepFirst)):
		options["pjl"] = "oneway"
	}
	return options
}

func (j *judge) advise(p device.Promise, options map[string]string) Verdict {
	if j.AtSite && j.dialect != overIPP { // an agent only forwards IPP
		p = p.BehindHead()
	}
	v := Verdict{Findings: j.findings, Promise: p.Keyword(), Sentence: p.Sentence(), Options: options}
	if j.dialect == dialect.PJL && options["pjl"] != "on" {
		v.Sentence += " printq then cannot ask for the printer's languages, so the URI must name one, as in speaks=pcl, or PDFs are held."
	}
	return v
}

func (j *judge) noAdvice(why string) Verdict {
	if j.dialect != nil {
		why = j.dialect.Words(why)
	}
	return Verdict{Findings: append([]Finding{}, j.findings...), Sentence: why}
}
