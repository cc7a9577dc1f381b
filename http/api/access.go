package api

import "time"

// A Caller is who the server takes a client for.
type Caller struct {
	// Name is empty if the client did not identify itself.
	Name string `json:"name"`
	// FullName is set for a person from the directory. Name is then the person's id.
	FullName string `json:"full_name,omitempty"`
	// Roles are submit, operate, admin and audit: for all printers, as ROLE:PRINTER for one, or as ROLE:PREFIX* for those whose
	// names begin with PREFIX. The role metrics takes no printer.
	Roles []string `json:"roles"`
	// Via is http, or socket for the administrator's socket. From is the client's address.
	Via  string `json:"via"`
	From string `json:"from,omitempty"`
	// Insecure says that the server lets anybody do anything.
	Insecure bool `json:"insecure,omitempty"`
	// Members are the addresses of the cluster's members, as HOST:PORT. Only a client with a name gets them.
	Members []string `json:"members,omitempty"`
	// Servers are the origins at which the console can go on when its own server has failed. Anybody gets them.
	Servers []string `json:"servers,omitempty"`
}

// An AccessToken says who its user is.
type AccessToken struct {
	ID uint64 `json:"id"`
	// Token is the secret itself. Only the answer that makes it has it.
	Token string   `json:"token,omitempty"`
	Name  string   `json:"name"`
	Roles []string `json:"roles"`
	// Expires is zero if it never does.
	Expires time.Time `json:"expires,omitzero"`
	// By is who made it. If that is a person's id, ByName is the person's name.
	By     string    `json:"by,omitempty"`
	ByName string    `json:"by_name,omitempty"`
	Made   time.Time `json:"made"`
}

// AccessTokens is the answer to GET /v1/tokens.
type AccessTokens struct {
	Tokens []AccessToken `json:"tokens"`
}

// NewToken is the body of POST /v1/tokens.
type NewToken struct {
	Name  string   `json:"name"`
	Roles []string `json:"roles"`
	// Expires is when the token ends; zero: never.
	Expires time.Time `json:"expires,omitzero"`
	// Rotate confirms that the token is for the same person or program as earlier tokens with this name, whose jobs it can access.
	// Without it, a name is refused if a token or a kept job has it. The earlier tokens stay valid until they are revoked.
	Rotate bool `json:"rotate,omitempty"`
	Cause
}

// ChangeRole is the body of POST /v1/tokens/{token}/roles. It gives a role, or with Take takes it away.
type ChangeRole struct {
	Role string `json:"role"`
	Take bool   `json:"take,omitempty"`
	Cause
}

// AllowNetwork is the body of POST /v1/printers/{printer}/networks. It lets clients of a network print without an access
// token, or with End no longer.
type AllowNetwork struct {
	// Network is a prefix such as 10.1.0.0/16, or an address.
	Network string `json:"network"`
	End     bool   `json:"end,omitempty"`
	// Plain lets the network use IPP without TLS. False withdraws an earlier permission.
	Plain bool `json:"plain,omitempty"`
	Cause
}
