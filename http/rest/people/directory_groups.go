package people

import (
	"context"
	"fmt"
	nethttp "net/http"
	"slices"
	"strings"

	"printq/http/access"
	"printq/http/access/directory"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/internal/texts"
	"printq/queue"
)

// directoryGroups searches the groups of the directory, for an administrator who is about to give one a role.
func (h *Handler) directoryGroups(w *call.Response, r *nethttp.Request) error {
	q := call.ParseQuery(r, "search", "limit")
	text, limit := strings.TrimSpace(q.Text("search")), q.Number("limit", 1, 100, 20)
	if q.Err != nil {
		return q.Err
	}
	list := api.DirectoryGroups{Groups: []api.DirectoryGroup{}}
	d := h.Access.Directory()
	if d == nil {
		return w.JSON(nethttp.StatusOK, list)
	}
	ctx, cancel := context.WithTimeout(r.Context(), lookupTimeout)
	defer cancel()
	groups, more, err := d.Groups(ctx, text, int(limit))
	var missing []directory.MissingGroup
	if err == nil && text != "" {
		missing, err = h.missingGroups(ctx, []string{access.GroupName(text)})
	}
	if err != nil {
		return fmt.Errorf("%w: printq sign-in check names the cause", access.ErrUnavailable)
	}
	for _, g := range groups {
		list.Groups = append(list.Groups, api.DirectoryGroup(g))
	}
	list.More = more
	if len(missing) > 0 {
		list.Warning = warningAbout(missing[0])
	}
	return w.JSON(nethttp.StatusOK, list)
}

// missingGroupSteps returns a warning for each group that has a role or was asked about, and that the directory lacks.
func (h *Handler) missingGroupSteps(ctx context.Context, asked []string) (steps []directory.Step) {
	var names []string
	for _, g := range h.node.Access().Groups() {
		names = append(names, g.Name)
	}
	for _, name := range asked {
		if name = access.GroupName(name); name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	missing, err := h.missingGroups(ctx, names)
	if err != nil {
		return []directory.Step{{What: "group names", Found: fmt.Sprintf("cannot be looked up: %v", err), Warning: true}}
	}
	for _, m := range missing {
		steps = append(steps, directory.Step{What: "group " + m.Name, Found: warningAbout(m), Warning: true})
	}
	return steps
}

// missingGroups returns those of the groups that nobody can be in. It returns none if an OpenID provider sends groups of its own,
// since a provider cannot be asked which it has.
func (h *Handler) missingGroups(ctx context.Context, names []string) ([]directory.MissingGroup, error) {
	names = slices.DeleteFunc(names, func(name string) bool { return name == queue.Everyone })
	if o := h.openID; len(names) == 0 || o != nil && !o.Provider.Linked() {
		return nil, nil
	}
	return h.Access.Directory().MissingGroups(ctx, names)
}

func warningAbout(m directory.MissingGroup) string {
	if m.Near == "" && (m.Name == "everybody" || m.Name == "all" || texts.Distance(m.Name, queue.Everyone) <= 2) {
		m.Near = queue.Everyone
	}
	if m.Near == "" {
		return "the directory has no such group"
	}
	return fmt.Sprintf("the directory has no such group: did you mean %q?", m.Near)
}
