// Package windows tests the Windows build of a site's agent under Wine, against members on Linux. Nothing here runs on Windows itself.
//
// The scenarios of integration/sites also run with this agent: see TestWindowsAgent there.
package windows
