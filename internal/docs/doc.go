// Package docs holds only tests. They check that the links of the manual resolve, and that its reference of log lines
// matches the source of package queue.
package docs
