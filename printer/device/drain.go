package device

// A Drain is what a label printer has shown of a batch that it went on printing after the claim that sent it had ended.
type Drain struct {
	// Part is how many labels their sender had seen come out before that, as in Sent.
	Part uint32 `json:"part,omitempty"`
	// Orphaned means that the batch may have printed to its end while nobody watched, or was canceled at the printer.
	Orphaned bool `json:"orphaned,omitempty"`
	// First is how many labels were left at least when the batch was first seen; 0: none was, or several were.
	First uint32 `json:"first,omitempty"`
	// Last is how many were left when it was last seen, perhaps without the one that was printing; 0: it printed to its end.
	Last uint32 `json:"last,omitempty"`
	// Gone is how many labels were seen to go at least, of any batch.
	Gone uint32 `json:"gone,omitempty"`
	// Counted is by how much the label count has risen since the batch was announced. It may include spoiled labels.
	Counted uint32 `json:"counted,omitempty"`
	// StoppedAt is how many labels are out exactly, if the printer was told to drop the rest; 0: not known. Whoever knows of a
	// spoiled label, or of a time in which nobody watched the printer, must ignore it.
	StoppedAt uint32 `json:"stopped_at,omitempty"`
	// Intact means that the printer still had single labels in its buffer, and has printed them without a fault or a command to drop them.
	Intact bool `json:"intact,omitempty"`
	// OneByOne means that the printer gets a file one label at a time, so the end of a batch need not be the end of its unit.
	OneByOne bool `json:"one_by_one,omitempty"`
	// Cleared is as in Sent. The device has seen that now, or a print head has saved it.
	Cleared bool `json:"cleared,omitempty"`
}
