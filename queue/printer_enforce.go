package queue

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"printq/queue/queuepb"
)

// This file keeps jobs within the limits of a printer when they are changed, moved or printed again. New jobs are held to them
// by the member that receives them, which knows the spellings of options and reads the document's header.

// The values of the setting enforce.
const (
	enforceNone   = ""
	enforceOffers = "offers"
)

// JobLimits are what a printer allows its jobs.
type JobLimits struct {
	// Offers are the only values of each of these options, as jobs spell them. The first is for jobs that have none.
	Offers map[string][]string
	// Copies is the most that a job may have; 0: no limit.
	Copies uint32
}

// limits returns the printer's own limits, or for an alias without any those of its base. A redirect does not change them.
func (p *printer) limits() JobLimits {
	l := JobLimits{Copies: cmp.Or(p.Settings.GetMaxCopies(), p.base.settings().GetMaxCopies())}
	enforcing := p.Settings
	if enforcing.GetEnforce() == enforceNone {
		enforcing = p.base.settings()
	}
	if enforcing.GetEnforce() != enforceOffers {
		return l
	}
	l.Offers = map[string][]string{}
	for _, o := range enforcing.Offers {
		values := strings.Split(o.Value, ",")
		if i := slices.Index(values, OptionValue(p.Settings.Defaults, o.Name)); i > 0 {
			values[0], values[i] = values[i], values[0]
		}
		l.Offers[o.Name] = values
	}
	return l
}

// Allows reports whether a job may have a value of an option. If the value is a list, each part must be offered.
func (l JobLimits) Allows(name, value string) bool {
	offered, enforced := l.Offers[name]
	return !enforced || !slices.ContainsFunc(strings.Split(value, ","), func(v string) bool { return !slices.Contains(offered, v) })
}

// checkLimits checks a number of copies and some options against the printer's limits.
func (p *printer) checkLimits(copies uint32, options []*queuepb.Option) error {
	l := p.limits()
	if l.Copies != 0 && copies > l.Copies {
		return refuse("max-copies", p.Name, l.Copies, copies)
	}
	for _, o := range options {
		if !l.Allows(o.Name, o.Value) {
			return refuse("not-offered", p.Name, o.Name, strings.Join(l.Offers[o.Name], ","), o.Value)
		}
	}
	return nil
}

// plainSheets has the options that make a job's sheets, each with the value that a job without it has.
var plainSheets = map[string]string{optionSides: "one-sided", optionNumberUp: "1", optionBooklet: "none", optionFinish: "3"}

// optionsAt returns the options that a job has once it comes to a printer. Where the job leaves an enforced option to the
// device, it gets the printer's value, unless that would change sheets that are counted already.
func (j *job) optionsAt(p *printer) []*queuepb.Option {
	l := p.limits()
	var filled []*queuepb.Option
	for _, name := range slices.Sorted(maps.Keys(l.Offers)) {
		switch value := OptionValue(j.Options, name); {
		case value != "" && (value != "auto" || l.Allows(name, value)):
		case plainSheets[name] != "" && (j.Planned || j.Selects || j.Start > 0):
			filled = append(filled, &queuepb.Option{Name: name, Value: plainSheets[name]})
		default:
			filled = append(filled, &queuepb.Option{Name: name, Value: l.Offers[name][0]})
		}
	}
	return mergeOptions(j.Options, filled)
}

// checkArrivals checks that jobs from elsewhere, or from earlier, are within the printer's limits.
func (p *printer) checkArrivals(jobs ...*job) error {
	for _, j := range jobs {
		options := j.optionsAt(p)
		if err := cmp.Or(p.checkLimits(j.Copies, options), checkOptions(options, j.Edition)); err != nil {
			return err
		}
	}
	return nil
}

// conform gives a job that has come to its printer the options that this enforces.
func (j *job) conform() {
	if options := j.optionsAt(j.printer); len(options) <= OptionLimit(j.Edition) {
		j.Options = options
	}
}
