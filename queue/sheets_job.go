package queue

import "cmp"

// A recipe holds the settings of a job that determine its sheets.
type recipe struct {
	edition uint32
	copies  int
	value   func(option string) string
}

func recipeOf(j *Job) recipe {
	return recipe{j.Edition, int(j.Copies), func(name string) string { return OptionValue(j.Options, name) }}
}

func (w *Work) recipe() recipe {
	return recipe{w.Edition, w.Copies, func(name string) string { return w.Options[name] }}
}

// option returns the value of an option, or "" if the job's edition ignores that option.
func (r recipe) option(name string) string {
	if r.edition < OrderEdition && name != optionPageRanges && name != optionNumberUp && name != optionSides {
		return ""
	}
	return r.value(name)
}

// withCopies makes each sheet repeat if the job asks for uncollated copies. Copies that are stapled or folded are always collated.
func (r recipe) withCopies(s Sheets) Sheets {
	const noFinishing = "3"
	if r.option(optionCollate) == "separate-documents-uncollated-copies" && cmp.Or(r.option(optionFinish), noFinishing) == noFinishing {
		s.repeats = r.copies
	}
	return s
}

// planned returns the sheets of a job whose plan has the given number of pages.
func (r recipe) planned(pages int) Sheets { return r.withCopies(NewSheets(pages, r.option)) }

// unplanned returns the sheets of a job without a plan. Each unit counts as one sheet, which holds either one page or the whole
// document. If selects is set, the units are only the selected pages, and are numbered as in the job's [Selection].
func (r recipe) unplanned(format string, pages, units int, selects bool) Sheets {
	if units == 1 {
		return Sheets{Pages: pages, PerSide: max(1, pages), Sides: 1, ranges: pageRanges(pages, "")}
	}
	s := Sheets{Pages: units, PerSide: 1, Sides: 1, ranges: pageRanges(units, "")}
	if !selects || !PagesAreSheets(format, r.option) {
		return s
	}
	s.reversed = isReversed(r.option)
	return r.withCopies(s)
}

// PagesAreSheets reports whether a printer that interprets the format itself puts each page on a separate sheet. Only then can the
// sheets be reordered without a plan.
func PagesAreSheets(format string, option func(name string) string) bool {
	return format == formatZPL || !isTwoSided(option) && numberUp(option) == 1
}

// SheetsOf returns the sheets of a job. Without a plan, each unit counts as one sheet, which holds one page or the whole document.
func SheetsOf(j *Job) Sheets {
	if j.Planned {
		return recipeOf(j).planned(int(j.Pages))
	}
	return recipeOf(j).unplanned(j.Format, int(j.Pages), int(j.Units), j.Selects)
}

// SelectionOf returns the [Selection] of a job from a document with that many pages.
func SelectionOf(j *Job, pages int) Sheets { return Selection(pages, recipeOf(j).option) }

// Order returns the sheets of the job that the driver prints, as [SheetsOf] does for a job's record.
func (w *Work) Order() Sheets {
	if w.Sheets != nil {
		return *w.Sheets
	}
	return w.recipe().unplanned(w.Format, w.Pages, w.Units, w.Selects)
}

// Plan returns the sheets that the job would have with a plan for that many pages.
func (w *Work) Plan(pages int) Sheets { return w.recipe().planned(pages) }

// Selection returns the job's [Selection] from a document with that many pages.
func (w *Work) Selection(pages int) Sheets { return Selection(pages, w.recipe().option) }
