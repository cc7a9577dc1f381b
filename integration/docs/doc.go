// Package docs holds only tests. They check that the links of the manual resolve, and that its references of log lines
// and routes match package queue and openapi.json.
package docs
