package stream

// unitsReported returns Sent.Reported. It is 0 unless each page report can be matched to a unit.
func (s *sending) unitsReported() int {
	job, perUnit := &s.job, s.w.Job.PagesPerUnit()
	ambiguous := job.jammed || job.canceled || job.crowded || job.mingled || job.ownPJL || job.unsized
	if !s.answers || s.d.counts || perUnit == 0 || job.allPages() == 0 || ambiguous {
		return 0
	}
	beforeConnection := s.w.From*perUnit - job.earlier.pages
	return max(0, beforeConnection+job.allPages()) / perUnit
}
