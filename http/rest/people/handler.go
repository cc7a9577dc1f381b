// Package people answers the requests about who may use the cluster: access tokens, sessions, sign-in, people and groups.
package people

import (
	"printq/http/rest/call"
	"printq/node"
	"printq/queue"
)

// A Node is what this package uses of the guarded node. Package http describes the methods.
type Node interface {
	Access() *queue.Access
	Jobs(node.JobFilter) ([]*node.JobStatus, error)
	Members() []*queue.Member
}

// A Handler answers requests about people and access tokens.
type Handler struct {
	*call.Member
	node                   Node
	openID                 *OpenID
	provider               provider // nil: there is no OpenID provider
	sessionEndsWithBrowser bool
}

// New returns a Handler. Package http describes the options OpenID, which may be nil, and SessionEndsWithBrowser.
func New(m *call.Member, n Node, openID *OpenID, sessionEndsWithBrowser bool) *Handler {
	h := &Handler{Member: m, node: n, openID: openID, sessionEndsWithBrowser: sessionEndsWithBrowser}
	if openID != nil {
		h.provider = openIDProvider{openID, m.Access.Directory() != nil}
	}
	return h
}

// Routes returns the routes of this package.
func (h *Handler) Routes() []call.Route {
	return []call.Route{
		{Methods: "GET HEAD", Path: whoAmIPath, Handle: h.whoAmI},
		{Methods: "POST", Path: call.SessionPath, Handle: h.signIn},
		{Methods: "DELETE", Path: call.SessionPath, Handle: h.signOut},
		{Methods: "GET HEAD", Path: "/v1/tokens", Handle: h.tokens},
		{Methods: "POST", Path: "/v1/tokens", Handle: h.addToken},
		{Methods: "DELETE", Path: "/v1/tokens/{token}", Handle: h.revokeToken},
		{Methods: "POST", Path: "/v1/tokens/{token}/roles", Handle: h.changeRole},
		{Methods: "POST", Path: "/v1/tokens/{token}/codes", Handle: h.addCode},
		{Methods: "POST", Path: "/v1/access/confirm", Handle: h.confirmAccess},
		{Methods: "POST", Path: "/v1/sign-in/code", Handle: h.signInWithCode},
		{Methods: "POST", Path: "/v1/sign-in/code/check", Handle: h.checkCode},

		{Methods: "GET HEAD", Path: "/v1/sign-in", Handle: h.signInMethods},
		{Methods: "POST", Path: "/v1/sign-in", Handle: h.signInWithPassword},
		{Methods: "POST", Path: "/v1/sign-in/check", Handle: h.checkSignIn},
		{Methods: "GET HEAD", Path: beginPath, Handle: h.beginSignIn},
		{Methods: "GET HEAD", Path: callbackPath, Handle: h.finishSignIn},
		{Methods: "GET HEAD", Path: "/v1/people", Handle: h.people},
		{Methods: "POST", Path: "/v1/people/{person}/block", Handle: h.blockPerson},
		{Methods: "POST", Path: "/v1/people/{person}/unblock", Handle: h.unblockPerson},
		{Methods: "POST", Path: "/v1/people/{person}/sign-out", Handle: h.signOutPerson},
		{Methods: "GET HEAD", Path: "/v1/groups", Handle: h.groups},
		{Methods: "POST", Path: "/v1/groups/roles", Handle: h.changeGroupRole},
		{Methods: "GET HEAD", Path: "/v1/directory/groups", Handle: h.directoryGroups},
	}
}
