// Package campaign injects random faults into a cluster under load, and then audits the paper.
//
// TestFaultCampaign combines kills, pauses and broken links (package link) with every kind of request.
// TestDeviceCampaign and TestPDFCampaign add the faults of printers. Look for the cause of a failure that is hard to
// repeat in the simulation (package sim).
package campaign
