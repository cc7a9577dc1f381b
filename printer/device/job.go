package device

import (
	"fmt"
	"strings"
	"time"
)

// A Job describes a job to a device without fencing.
type Job struct {
	Cluster     string
	ID, Attempt uint64
	// Name and User are as the client sent them. Both may be empty.
	Name, User string
	Format     string
	Options    map[string]string // IPP job template attributes by name (RFC 8011 §5.2)
	// Units and Pages are per copy. Pages is 0 if not known.
	Units, Copies, Pages int
	// Expanded means that the driver makes the copies. The device gets either one document with all copies, or one job for each copy.
	Expanded bool
	// PagesPerSet is the number of pages in each copy of an expanded document, if the device must finish (for example, staple) each
	// copy separately. Otherwise it is 0.
	PagesPerSet int
	// Continues means that an earlier job at the device has already printed the beginning of this job, including its banner page.
	Continues bool
	// Torn means that an earlier attempt may have left an incomplete receipt, sheet or label in the printer. The device must terminate
	// that fragment before it sends this job.
	Torn bool
	// TornBytes, if Torn is set, is the maximum number of bytes that an image in the fragment may still lack. It does not cover the
	// images in a receipt that printq has rendered. For a sheet or label at a port, 0 means that the attempt ended between two units.
	TornBytes int64
	// TornFormat, with Torn, is the media type of the document that may have been cut off. It is empty if none is recorded.
	TornFormat string
	// Sides is the number of printed sides in each unit if the units are sheets, and 0 otherwise.
	Sides int
	// Blanks returns how many sides of a unit are blank, and how many of those are at the unit's end. Units count from 1 over all
	// copies. If Blanks is nil, only the last side of a copy may be blank.
	Blanks func(unit int) (all, trailing int)
	// Frame is set if units that follow each other are parts of one document.
	Frame *Frame
	// Start is the number of units before the attempt's first one, over all copies.
	Start int
	Bytes int64
	// Short is the whole document if it has only a few bytes and is sent unchanged. Ready may accept such a job even if the printer
	// has stopped, because it may be a real-time command.
	Short []byte
	// Edition is the job's queue.Edition. It is 0 at a print head, which is not told the edition.
	Edition uint32
	// Follows means that earlier jobs are still in the printer (Window.Pass). Ready then only says whether this job can join them, and
	// neither connects nor waits.
	Follows bool
	// Expires is the deadline for beginning to send the document. Zero means no deadline.
	Expires time.Time
	// Pulse opens a cash drawer before the job's first unit.
	Pulse Pulse
}

// A Pulse asks a receipt printer to open a cash drawer. The device sends it at most once, directly after the printer has said that it is ready.
type Pulse struct {
	// Drawer is 1 or 2, or 0 for no pulse.
	Drawer int
	// By is the deadline by this host's clock. After the deadline, the job prints without the pulse.
	By time.Time
}

// Due reports whether the pulse may still be sent. It also checks the wall clock, because the monotonic clock stops while the host sleeps.
func (p Pulse) Due() bool {
	return p.Drawer != 0 && time.Now().Before(p.By) && time.Now().Before(p.By.Round(0))
}

// Expired reports whether the deadline in Expires has passed.
func (j Job) Expired() bool { return !j.Expires.IsZero() && !time.Now().Before(j.Expires) }

// Total returns the number of units over all copies.
func (j Job) Total() int { return j.Units * j.Copies }

// Title returns a name for the job in the device's own list. No other job or attempt has the same one.
func (j Job) Title() string { return fmt.Sprintf("printq/%s/%d/%d", j.Cluster, j.ID, j.Attempt) }

// ParseTitle returns the job and the attempt that a Title of the cluster names.
func ParseTitle(title, cluster string) (job, attempt uint64, ok bool) {
	numbers, ok := strings.CutPrefix(title, "printq/"+cluster+"/")
	_, err := fmt.Sscanf(numbers, "%d/%d", &job, &attempt)
	return job, attempt, ok && err == nil
}

// PagesPerUnit returns how many pages a page counter counts for each unit, or 0 if that is not known.
func (j Job) PagesPerUnit() int {
	switch {
	case j.Sides > 0:
		return j.Sides
	case j.Units == 1:
		return j.Pages
	case j.Units == j.Pages:
		return 1
	}
	return 0
}
