package queue

import (
	"errors"
	"slices"
	"testing"

	"printq/queue/queuepb"
)

// more marks an attach as one of several.
func more(c *queuepb.Command, number uint32, last bool) *queuepb.Command {
	c.GetAttachDocument().Number, c.GetAttachDocument().Last = number, last
	return c
}

// Several documents of a created job print once each and in order, even if requests are repeated.
func TestParts(t *testing.T) {
	for name, c := range map[string]struct {
		sent []string // "!" marks the last one, a leading digit its number
		want []string // the documents printed
		errs int
	}{
		"one":                               {[]string{"a!"}, []string{"a"}, 0},
		"one, twice":                        {[]string{"a!", "a!"}, []string{"a"}, 0},
		"two":                               {[]string{"a", "b!"}, []string{"a", "b"}, 0},
		"two, each twice":                   {[]string{"a", "a", "b!", "b!"}, []string{"a", "b"}, 0},
		"two, then the first again":         {[]string{"a", "b!", "a"}, []string{"a", "b"}, 0},
		"one after the last":                {[]string{"a!", "b"}, []string{"a"}, 1},
		"one after the last of two":         {[]string{"a", "b!", "c"}, []string{"a", "b"}, 1},
		"equal ones, by number":             {[]string{"1a", "2a", "3a!"}, []string{"a", "a", "a"}, 0},
		"equal ones, each twice":            {[]string{"1a", "1a", "2a", "2a", "3a!", "3a!"}, []string{"a", "a", "a"}, 0},
		"another one under a number":        {[]string{"1a", "1b", "2b!"}, []string{"a", "b"}, 1},
		"another under a later number":      {[]string{"1a", "2b", "2c", "3c!"}, []string{"a", "b", "c"}, 1},
		"a number that does not follow":     {[]string{"2a", "1a", "3b", "2b!"}, []string{"a", "b"}, 2},
		"a repeat says that it is the last": {[]string{"a", "a!", "b"}, []string{"a"}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := setUpAt(t, firstVersion, nil)
			id := w.must(createJob("p"))
			var printed []string
			errs := 0
			for _, s := range c.sent {
				number := uint32(0)
				if s[0] <= '9' {
					number, s = uint32(s[0]-'0'), s[1:]
				}
				_, out := w.attachCommand(more(attachTo(id, s[:1]), number, len(s) > 1), s[:1])
				if out.Err != nil {
					errs++
				}
				if out.Job != id {
					t.Errorf("%s: %+v", s, out)
				}
				w.drain()
				for w.Drive(1).Work != nil { // finish whatever prints
					k := w.Drive(1).Work
					if len(printed) >= 1 && w.job(k.Job).PartOf != id || !slices.Contains(append(w.job(id).Parts, id), k.Job) {
						t.Errorf("job %v", w.job(k.Job))
					}
					printed = append(printed, map[[32]byte]string{sum("a"): "a", sum("b"): "b", sum("c"): "c"}[k.SHA256])
					w.done(1, 2, false, "")
					w.drain()
				}
			}
			if !slices.Equal(printed, c.want) || errs != c.errs {
				t.Errorf("printed %v with %d refusals, want %v with %d", printed, errs, c.want, c.errs)
			}
		})
	}
}

// From paperVersion on, a document that closes its job is no retry of one that left it open.
func TestEqualLastDocument(t *testing.T) {
	w := worldOf(t, Fenced, "")
	id := w.must(createJob("p"))
	for _, last := range []bool{false, false, true, true} {
		if _, out := w.attachCommand(more(attachTo(id, "a"), 0, last), "a"); out.Err != nil {
			t.Fatal(out.Err)
		}
	}
	if parts := w.job(id).Parts; len(parts) != 1 {
		t.Errorf("the further documents are %v, want one", parts)
	}
}

func sum(body string) (s [32]byte) {
	copy(s[:], attachTo(0, body).GetAttachDocument().Sha256)
	return s
}

func TestPartsFollowTheirJob(t *testing.T) {
	w := setUp(t, nil)
	c := createJob("p")
	c.GetCreateJob().Hold, c.GetCreateJob().Copies, c.GetCreateJob().Priority = true, 2, 70
	id := w.must(c)
	w.attachCommand(more(attachTo(id, "a"), 0, false), "a")
	w.attachCommand(more(attachTo(id, "b"), 0, false), "b")
	part := w.job(w.job(id).Parts[0])
	if part.State != uint32(Held) || part.Reason != reasonHold || part.Copies != 2 || part.Priority != 70 || part.Name != "n" || part.User != "u" {
		t.Errorf("the part of a held job: %v", part)
	}
	w.must(cancelJob(id))
	if _, out := w.attachCommand(more(attachTo(id, "c"), 0, true), "c"); !errors.Is(out.Err, ErrState) {
		t.Errorf("a further document of a canceled job: %+v", out)
	}
	if _, out := w.attachCommand(attachTo(part.Id, "c"), "c"); !errors.Is(out.Err, ErrState) {
		t.Errorf("a further document of a part: %+v", out)
	}
	many := w.must(createJob("p"))
	for i := range MaxParts + 2 {
		body := string(rune('0' + i))
		_, out := w.attachCommand(more(attachTo(many, body), 0, false), body)
		if over := i > MaxParts; errors.Is(out.Err, ErrLimit) != over {
			t.Errorf("document %d: %+v", i+1, out)
		}
	}
	w.drain()
}
