package queue

// A rolling upgrade works only from the previous release. Data of any older release still opens, but its cluster serves no client and
// drives no printer until the leader has raised it to OldestVersion. So no other package needs to know an older version.
const (
	// OldestRelease is the oldest release whose members and agents can work with this program.
	OldestRelease = "0.16"
	// OldestVersion is the cluster version of OldestRelease.
	OldestVersion = adoptionVersion
)

// Outdated reports whether the cluster version is below OldestVersion.
func (s *State) Outdated() bool { return s.version < OldestVersion }

// CountsPaper reports whether a cluster of the given version wrote the audit log lines that count paper.
func CountsPaper(version uint32) bool { return version >= usageVersion }

// TimeIsEvidence reports whether clocks that are far behind the log's time are probably wrong. Before paperVersion, a log stayed ahead
// forever after one wrong clock.
func (s *State) TimeIsEvidence() bool { return s.version >= paperVersion }
