package people

import (
	"cmp"
	nethttp "net/http"

	"printq/http/access"
	"printq/http/api"
	"printq/http/rest/call"
	"printq/queue"
	"printq/queue/queuepb"
)

func (h *Handler) groups(w *call.Response, r *nethttp.Request) error {
	if err := h.Read(w, r, call.ParseQuery(r, "consistency")); err != nil {
		return err
	}
	return w.JSON(nethttp.StatusOK, groupsOf(h.node.Access()))
}

func groupsOf(rules *queue.Access) api.Groups {
	list := api.Groups{Groups: []api.Group{}}
	for _, g := range rules.Groups() {
		list.Groups = append(list.Groups, api.Group{Name: g.Name, Roles: g.Roles})
	}
	return list
}

// changeGroupRole gives a group a role or takes it away, and answers with all groups.
func (h *Handler) changeGroupRole(w *call.Response, r *nethttp.Request) error {
	var body api.ChangeGroupRole
	cause, err := h.ReadCause(w, r, &body, &body.Cause)
	if err != nil {
		return err
	}
	if err := cmp.Or(call.CheckText("group", body.Group), call.CheckText("role", body.Role)); err != nil {
		return err
	}
	m := &queuepb.ChangeGroupRole{Group: access.GroupName(body.Group), Role: h.RoleNamed(body.Role), Take: body.Take, Cause: cause}
	answer, err := h.proposeRoles(r.Context(), &queuepb.Command{Body: &queuepb.Command_ChangeGroupRole{ChangeGroupRole: m}})
	if err != nil {
		return err
	}
	w.At = answer.Position
	return w.JSON(nethttp.StatusOK, groupsOf(h.node.Access()))
}
