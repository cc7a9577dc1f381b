package jobs

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"printq/cmd/printq/internal/cli"
	"printq/http/api"
	"printq/http/client"
)

// together returns the jobs that share a job's open doubt, in the order of their paper; nil: none.
func together(j *api.Job) []uint64 {
	if openDoubt(j) == 0 || j.InDoubt.Together == nil {
		return nil
	}
	return *j.InDoubt.Together
}

// OnePerQuestion returns a list with only the first of the jobs that are in doubt together. Its [Doubt] names the others.
func OnePerQuestion(list []api.Job) []api.Job {
	return slices.DeleteFunc(slices.Clone(list), func(j api.Job) bool {
		ids := together(&j)
		return ids != nil && slices.ContainsFunc(list, func(x api.Job) bool {
			return slices.Equal(together(&x), ids) && slices.Index(ids, x.ID) < slices.Index(ids, j.ID)
		})
	})
}

// resolveTogether answers jobs that are in doubt together.
func resolveTogether(ctx context.Context, a *cli.App, args []string, missing string, cause api.Cause) error {
	ids, cameOut, err := parseMissing(args, missing)
	if err != nil {
		return err
	}
	c, err := a.Client()
	if err != nil {
		return err
	}
	group, err := readGroup(ctx, c, ids)
	if err != nil {
		return err
	}
	answered := make([]api.Job, len(group))
	for i, j := range group {
		r := client.Request{Method: http.MethodPost, Path: client.JobPath(j.ID) + "/resolve", Key: rand.Text(), Repeatable: true}
		if err := c.Call(ctx, &r, api.Resolve{CameOut: new(cameOut[j.ID]), Doubt: j.InDoubt.ID, Cause: cause}, &answered[i]); err != nil {
			return fmt.Errorf("stopped at job %d, after %d of %d answers (printq status shows what is left): %w", j.ID, i, len(group), err)
		}
	}
	return printJobs(a, answered...)
}

// parseMissing returns the jobs, and for each how many sheets came out.
func parseMissing(args []string, missing string) (ids []uint64, cameOut map[uint64]uint32, _ error) {
	cameOut = map[uint64]uint32{}
	for _, arg := range args {
		id, err := parseJobID(arg)
		if err != nil {
			return nil, nil, err
		}
		if slices.Contains(ids, id) { // as in --missing 17 19
			return nil, nil, cli.Usage("job %d is given twice: separate the ids after --missing with commas only", id)
		}
		ids, cameOut[id] = append(ids, id), 1
	}
	switch missing {
	case "none":
	case "all":
		clear(cameOut)
	default:
		for arg := range strings.SplitSeq(missing, ",") {
			id, err := parseJobID(strings.TrimSpace(arg))
			if err != nil || !slices.Contains(ids, id) {
				return nil, nil, cli.Usage("--missing must be none, all, or some of %s, got %.64q", strings.Join(args, ","), arg)
			}
			cameOut[id] = 0
		}
	}
	return ids, cameOut, nil
}

// readGroup returns jobs in the order of their paper, if all are in doubt together.
func readGroup(ctx context.Context, c *client.Client, ids []uint64) ([]api.Job, error) {
	group := make([]api.Job, len(ids))
	for i, id := range ids {
		j := &group[i]
		if err := c.Get(ctx, client.JobPath(id), nil, j); err != nil {
			return nil, err
		}
		if together(j) == nil || !slices.Equal(together(j), together(&group[0])) || progressOf(j).Total != 1 {
			return nil, &api.Problem{Status: http.StatusConflict, Title: "Not possible in this state", Detail: fmt.Sprintf(
				"job %d is not in doubt together with the others, so nothing was changed: printq status shows what to answer", id)}
		}
	}
	order := together(&group[0])
	slices.SortFunc(group, func(a, b api.Job) int { return cmp.Compare(slices.Index(order, a.ID), slices.Index(order, b.ID)) })
	return group, nil
}
