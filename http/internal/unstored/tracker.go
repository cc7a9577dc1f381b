package unstored

// A Tracker raises an alarm about jobs that were not committed. It has the method of raw.Tracker.
type Tracker = interface {
	Track(host, printer string) (done func(error))
}
