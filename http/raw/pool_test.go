package raw

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"printq/node"
	"printq/queue"
	"printq/queue/queuepb"
)

func TestLabelsAtAPoolStandAlone(t *testing.T) {
	const (
		logo    = "~DGR:LOGO.GRF,1,1,FF"
		newLogo = "~DGR:LOGO.GRF,1,1,0F"
		useLogo = "^XA^XGlogo,1,1^FS^XZ"
		form    = "^XA^DFR:FORM.ZPL^FS^XGR:LOGO.GRF^FS^FN1^FS^XZ"
		useForm = "^XA^XFR:FORM.ZPL^FN1^FDa^FS^XZ"
		font    = "~DYE:F,B,T,3,,^XZ"
	)
	for name, c := range map[string]struct{ before, last, setup string }{
		"plain":             {label, label, ""},
		"unused objects":    {logo + form, label, ""},
		"format with image": {logo + form + useForm, useForm, logo + form},
		"replaced image":    {logo + form + newLogo + label, useForm, form + newLogo},
		"own image":         {logo + useLogo, newLogo + useLogo, ""},
		"deleted image":     {logo + label + "^XA^IDR:*.*^XZ", useLogo, ""},
		"saved image":       {"^XA^FDa^FS^ISR:LOGO.GRF,Y^XZ", useLogo, "^XA^FDa^FS^ISR:LOGO.GRF,N^FS^XZ\n"},
		"copied image":      {logo + "^XA^TOR:LOGO.GRF,E:B.GRF^XZ", "^XA^XGE:B.GRF^XZ", logo + "^XA^TOR:LOGO.GRF,E:B.GRF^XZ\n"},
		"font":              {font + "^XA^CWQ,E:F.TTF^XZ", label, font + "^XA^CWQ,E:F.TTF^XZ\n"},
		"settings":          {"~SD20^XA^PW400^CI28^XZ^XA^PW800^FDa^FS^PQ3^XZ", label, "~SD20^XA^CI28^PW800^XZ\n"},
		"another format":    {"^XA^CI28^XZ", "%PDF-1.4\n", ""},
	} {
		alone, _ := converse(strings.NewReader(c.before+c.last), EndAtLabel, status{})
		want := c.last
		if strings.Contains(c.setup, "R:") && !strings.Contains(c.setup, "E:") { // a restart would lose it
			want = c.setup + c.last
		}
		if alone[len(alone)-1] != want {
			t.Errorf("%s: a single device gets %q", name, alone)
		}
		jobs, _ := converse(strings.NewReader(c.before+c.last), EndAtLabel, status{pool: true})
		if len(jobs) != len(alone) || jobs[len(jobs)-1] != c.setup+c.last {
			t.Errorf("%s: a pool gets %q, want the last to be %q", name, jobs, c.setup+c.last)
		}
	}
}

func TestStoredFormatFollowsARedirect(t *testing.T) {
	const form, use = "^XA^DFE:FORM.ZPL^FS^FN1^FS^XZ", "^XA^XFE:FORM.ZPL^FN1^FDa^FS^XZ"
	now := status{device: "a"}
	n := &session{batch: new(batch), mayRest: func(bool) {}, r: bufio.NewReader(strings.NewReader(form + use + use + use)), w: io.Discard, end: EndAtLabel, known: now, status: func() status { return now }, idle: func(bool) {}}
	for i, want := range []string{form, use, form + use, form + use} {
		now.device = "aaba"[i : i+1]
		body, _, err := n.nextJob()
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := io.ReadAll(body); string(got) != want {
			t.Errorf("job %d is %q, want %q", i+1, got, want)
		}
	}
}

type oneJob struct{ job *queue.Job }

func (j oneJob) Job(uint64) (*node.JobStatus, error) { return &node.JobStatus{Job: j.job}, nil }

func TestFormatThatMissedTheDeviceIsRepeated(t *testing.T) {
	const form, use = "^XA^DFE:FORM.ZPL^FS^FN1^FS^XZ", "^XA^XFE:FORM.ZPL^FN1^FDa^FS^XZ"
	for fate, want := range map[*queue.Job]string{
		{State: uint32(queue.Pending)}:                                              use,
		{State: uint32(queue.Pending), Ttl: 1}:                                      form + use,
		{State: uint32(queue.Held)}:                                                 form + use,
		{State: uint32(queue.Canceled)}:                                             form + use,
		{State: uint32(queue.Completed), Attempts: []*queuepb.Attempt{{Device: 1}}}: use,
		{State: uint32(queue.Completed), Attempts: []*queuepb.Attempt{{Device: 2}}}: form + use,
	} {
		home := status{deviceID: 1}
		n := &session{batch: new(batch), mayRest: func(bool) {}, r: bufio.NewReader(strings.NewReader(form + use)), end: EndAtLabel, known: home, status: func() status { return home }, idle: func(bool) {}, finder: oneJob{fate}}
		var got []byte
		for id := range uint64(2) {
			body, _, _ := n.nextJob()
			got, _ = io.ReadAll(body)
			n.submitted(id + 1)
		}
		if string(got) != want {
			t.Errorf("after %v the label is %q, want %q", fate, got, want)
		}
	}
}

func TestForgottenImageIsRefused(t *testing.T) {
	var many []string
	for i := range 1100 {
		many = append(many, fmt.Sprintf("~DGR:I%d.GRF,1,1,FF^XA^XGR:I%[1]d.GRF^FS^XZ", i))
	}
	large := []string{"~DGR:I0.GRF,4194304,64," + strings.Repeat("F", 8<<20) + label, label}
	for _, want := range [][]string{many, large} {
		jobs, _ := converse(strings.NewReader(strings.Join(want, "")+"^XA^XGR:I0.GRF^FS^XZ"), EndAtLabel, status{pool: true})
		if !slices.Equal(jobs, want) {
			t.Errorf("got %d jobs, want the first %d unchanged", len(jobs), len(want))
		}
	}
}

func TestLabelsThatNeedOneDeviceAreRefused(t *testing.T) {
	const plus, semicolon = "^XA^FDa^FS^CC++XZ", "^XA^CD;^FO1;1^FDa^FS^XZ"
	for _, c := range []struct{ taken, refused string }{
		{label, "^XA^MCN^FDa^FS^XZ" + label},
		{label, "^XA^CD;^XZ"},
		{plus, "+XA+FDb+FS+XZ"},
		{semicolon + label, "^XA^FO1;1^FDb^FS^XZ"},
		{"^XA^CT#^FDa^FS^XZ", "#SD20" + label},
		{plus + plus + label, ""},
		{semicolon + semicolon + "^XA^CD,^MCY^FD;^FS^XZ^XA^FD;^FS^XZ", ""},
	} {
		if jobs, _ := converse(strings.NewReader(c.taken+c.refused), EndAtLabel, status{pool: true}); strings.Join(jobs, "") != c.taken {
			t.Errorf("a pool gets %q, want %q", jobs, c.taken)
		}
	}
}
