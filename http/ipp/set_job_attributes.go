package ipp

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/OpenPrinting/goipp"

	"printq/http/intake"
	"printq/printer/ticket"
	"printq/queue"
	"printq/queue/queuepb"
)

// settableJobAttributes is job-settable-attributes-supported.
var settableJobAttributes = func() []string {
	names := []string{"copies", holdUntil, holdUntilTime, ticket.Account, "job-name", "job-priority", "media-col"}
	for _, o := range ticket.Table {
		if o.Stage > ticket.Selecting && o.Name != ticket.Booklet { // the others have decided what the job's units are
			names = append(names, o.Name)
		}
	}
	slices.Sort(names)
	return names
}()

// setJobAttributes changes a job that has not begun to print. It sets all attributes, or none (RFC 3380 §4.2).
func (h *Handler) setJobAttributes(ctx context.Context, q *request, t target) (*response, error) {
	if len(q.job) == 0 {
		return nil, badRequest("the request has no job attributes to set")
	}
	j, err := h.targetJob(ctx, t)
	if err != nil {
		return nil, err
	}
	c, err := h.capabilitiesAt(j.Printer)
	if err != nil {
		return nil, err
	}
	m, err := c.parseSetJob(j.Job, q.job)
	switch {
	case err != nil:
		return nil, err
	case len(q.job) == 1 && m.Hold != nil:
		return h.changeJob(ctx, q, t, hold{*m.Hold, m.HoldUntil}.command)
	}
	return h.changeJob(ctx, q, t, func(id uint64, c *queuepb.Cause) *queuepb.Command {
		m.Job, m.Cause = id, c
		return &queuepb.Command{Body: &queuepb.Command_SetJob{SetJob: m}}
	})
}

// parseSetJob checks the attributes to set, and fails if one is not settable or has an unsupported value.
func (c *capabilities) parseSetJob(j *queue.Job, job goipp.Attributes) (*queuepb.SetJob, error) {
	m := &queuepb.SetJob{}
	var notSettable, bad, changes goipp.Attributes
	for _, a := range job {
		name := a.Name
		if o := ticket.Find(name); o != nil {
			name = o.Name
		}
		switch wrong := c.unsupportedIn(goipp.Attributes{a}); {
		case !slices.Contains(settableJobAttributes, name):
			notSettable.Add(outOfBand(a.Name, goipp.TagNotSettable))
		case a.Name == "job-name":
			name, err := textOf(job, a.Name)
			if err != nil || name == "" {
				bad.Add(a)
			}
			m.Name = &name
		case isHold(a):
			asked, err := readHold(job, time.Now())
			if err != nil {
				return nil, err
			}
			m.Hold, m.HoldUntil = &asked.held, asked.until
		case a.Name == "copies" || a.Name == "job-priority":
			if len(a.Values) != 1 || wrong != nil {
				bad.Add(a)
			} else {
				setJobField(m, a)
			}
		default:
			changes.Add(a)
		}
	}
	options, wrong, err := c.changedOptions(changes)
	switch bad = append(bad, wrong...); {
	case err != nil:
		return nil, err
	case notSettable != nil:
		return nil, &failure{goipp.StatusErrorAttributesNotSettable, "some of these settings of a job cannot be changed", notSettable}
	case bad != nil:
		return nil, unsupported(bad...)
	}
	if unmet := c.printer.Unmet(j, options); unmet != nil {
		return nil, &failure{goipp.StatusErrorAttributesOrValues, unmet[0].Message, goipp.Attributes{outOfBand(unmet[0].Option, goipp.TagUnsupportedValue)}}
	}
	m.Options = options.List()
	return m, nil
}

// setJobField sets copies or job-priority to a supported value.
func setJobField(m *queuepb.SetJob, a goipp.Attribute) {
	n, _ := a.Values[0].V.(goipp.Integer)
	if a.Name == "copies" {
		m.Copies = new(uint32(n))
	} else {
		m.Priority = new(uint32(n))
	}
}

// changedOptions returns the options that a request sets, and those that it deletes with an empty value. Deleting media-col
// deletes everything that it may have set.
func (c *capabilities) changedOptions(job goipp.Attributes) (options ticket.Options, unsupported goipp.Attributes, err error) {
	t := &submission{Request: intake.Request{Options: ticket.Options{}}}
	options = ticket.Options{}
	for _, a := range job {
		switch {
		case a.Values[0].T != goipp.TagDeleteAttr:
			err = cmp.Or(err, t.readOption(a, c))
		case a.Name == "media-col":
			options[ticket.Media], options[ticket.MediaSource], options[ticket.MediaType] = "", "", ""
		default:
			options[ticket.Find(a.Name).Name] = ""
		}
	}
	maps.Copy(options, t.Options)
	return options, t.unsupported, err
}
