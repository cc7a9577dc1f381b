// Package programs runs the examples of docs/programming.md, and a client that is generated from openapi.json, against real members.
package programs
