// Package press gives a test cluster devices whose output the test can inspect: emulated printers, trays, files and
// print heads.
//
// A test creates a [Press], adds it to a cluster with [Press.Make], prints with [Press.Submit], and injects faults.
// [Reckon] then resolves the jobs in doubt from the paper, as a person would, and compares the paper with the documents.
package press
