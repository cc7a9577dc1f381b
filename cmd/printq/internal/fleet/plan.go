package fleet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"printq/http/api"
	"printq/printer/printersetting"
)

// A Step is what is to be done to one printer.
type Step struct {
	Place
	Change api.PrinterChange
	// Old is the printer as it was read; nil if it does not exist. New is what it will be; nil if it is removed.
	Old, New *api.Printer
	order    int
}

// A Difference is a column whose text changes.
type Difference struct {
	Column string `json:"column"`
	Old    string `json:"old"`
	New    string `json:"new"`
}

// Diff returns what a step changes; nothing for a removal.
func (s *Step) Diff() (diff []Difference) {
	if s.New == nil {
		return nil
	}
	for _, c := range printersetting.Table {
		if old, now := c.Cell(cmp.Or(s.Old, newPrinter())), c.Cell(s.New); old != now {
			diff = append(diff, Difference{c.Column, old, now})
		}
	}
	return diff
}

// A Plan makes a cluster agree with a list.
type Plan struct {
	// Steps are in an order in which they succeed.
	Steps     []*Step
	Unchanged int
}

// Plan compares the list with the printers of a cluster, and adds to its problems what check refuses. With prune, the plan
// removes the printers that no row names. If detect is nil, no address is asked. It can be called once.
func (l *List) Plan(printers []api.Printer, prune bool, detect Detector, check func([]api.PrinterChange) ([]api.PrinterCheck, error)) (*Plan, error) {
	current := map[string]*api.Printer{}
	for i := range printers {
		current[printers[i].Name] = &printers[i]
	}
	l.checkNames(current)
	if err := l.resolveAddresses(current, detect); err != nil {
		return nil, err
	}
	l.resolveClasses()
	l.shareDevices(current)
	l.applyDeviceSettings(current)
	plan := &Plan{}
	steps := l.steps(current, plan)
	if prune {
		steps = append(l.removals(printers), steps...)
	}
	changes := make([]api.PrinterChange, len(steps))
	for i, s := range steps {
		changes[i] = s.Change
	}
	checks, err := check(changes)
	if err != nil {
		return nil, err
	}
	for i, s := range steps {
		l.addChecked(plan, s, checks[i])
	}
	slices.SortFunc(plan.Steps, func(a, b *Step) int { return a.order - b.order })
	sortRemarks(l.Problems)
	sortRemarks(l.Warnings)
	return plan, nil
}

// checkNames refuses a second row for a printer, a second default, and a name that a spreadsheet may have capitalized. A list that
// has both spellings means two printers, and gets a warning.
func (l *List) checkNames(current map[string]*api.Printer) {
	first := map[string]*Row{}
	alike := map[string]string{}
	unlisted := map[string]string{}
	var isDefault *Row
	for _, r := range l.Rows {
		first[r.Name] = cmp.Or(first[r.Name], r)
	}
	for name := range current {
		lower := strings.ToLower(name)
		alike[lower] = max(alike[lower], "the printer "+name)
		if first[name] == nil {
			unlisted[lower] = max(unlisted[lower], name)
		}
	}
	for _, r := range l.taken() {
		lower, isNew := strings.ToLower(r.Name), current[r.Name] == nil
		other := alike[lower]
		if isNew && other != "" && first[r.Name] == r && unlisted[lower] == "" {
			l.warn(r.Place, "the name differs only in case from that of %s: these are two printers", other)
		}
		alike[lower] = cmp.Or(other, fmt.Sprintf("%.127s in %s:%d", r.Name, r.File, r.Line))
		switch {
		case first[r.Name] != r:
			l.refuse(r, "the name is also in %s:%d", first[r.Name].File, first[r.Name].Line)
		case isNew && unlisted[lower] != "":
			l.refuse(r, "the name differs only in case from that of the printer %s: spell it the same", unlisted[lower])
		case isYes(r.Cells[defaultColumn]) && isDefault != nil:
			l.refuse(r, "%s is the default printer already", isDefault.Name)
		case isYes(r.Cells[defaultColumn]):
			isDefault = r
		}
	}
}

// steps returns a step for each row that differs in its text from its printer, and counts the others.
func (l *List) steps(current map[string]*api.Printer, plan *Plan) (steps []*Step) {
	for _, r := range l.taken() {
		old := current[r.Name]
		switch change, err := r.change(old); {
		case err != nil:
			l.refuse(r, "%v", err)
		case old == nil && r.Cells[deviceColumn]+r.Cells[aliasColumn]+r.Cells[holdColumn] == "":
			l.refuse(r, "there is no such printer yet, so it needs a device or alias_of")
		case old != nil && r.matches(old):
			plan.Unchanged++
		default:
			steps = append(steps, &Step{Place: r.Place, Change: change, Old: old})
		}
	}
	return steps
}

func (l *List) removals(printers []api.Printer) (steps []*Step) {
	named := map[string]bool{}
	for _, r := range l.Rows {
		named[r.Name] = true
	}
	for i, p := range printers {
		if !named[p.Name] {
			steps = append(steps, &Step{Place: Place{Name: p.Name}, Change: api.PrinterChange{Name: p.Name, Remove: true}, Old: &printers[i]})
		}
	}
	return steps
}

func (l *List) addChecked(plan *Plan, s *Step, check api.PrinterCheck) {
	s.New, s.order = check.Printer, check.Step
	switch {
	case check.Problem != nil && check.Problem.Code == "device-taken":
		l.Problems = append(l.Problems, Remark{s.Place, check.Problem.Detail + ": to share it, name that printer in alias_of instead"})
	case check.Problem != nil && check.Problem.Code == "printer-name" && ValidName(s.Name) != "":
		l.Problems = append(l.Problems, Remark{s.Place, check.Problem.Detail + ": --fix-names makes it " + ValidName(s.Name)})
	case check.Problem != nil:
		l.Problems = append(l.Problems, Remark{s.Place, check.Problem.Detail})
	case s.Old != nil && s.New != nil && len(s.Diff()) == 0: // the row spells something differently
		plan.Unchanged++
	default:
		plan.Steps = append(plan.Steps, s)
		for _, w := range cmp.Or(s.New, newPrinter()).Warnings {
			l.warn(s.Place, "%s", w.Message)
		}
	}
}
