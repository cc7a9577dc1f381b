// Package outside finds test data that other projects published and that is not part of this repository.
// docs/internals/testing.md lists the data with its sources and licences.
package outside

import (
	"os"
	"path/filepath"
	"testing"
)

// Variable names the environment variable that holds the absolute path of the data.
const Variable = "PRINTQ_TESTDATA"

// Path returns the location of a file or folder of the data, such as "printers/ipp". It skips the test if Variable is
// not set, and fails it if Variable is set and the data is missing.
func Path(t testing.TB, name string) string {
	t.Helper()
	root := os.Getenv(Variable)
	if root == "" {
		t.Skipf("needs the outside test data %q: set %s (see docs/internals/testing.md)", name, Variable)
	}
	path := filepath.Join(root, filepath.FromSlash(name))
	if _, err := os.Stat(path); err != nil {
		t.Fatalf("%s must be the absolute path of a folder with %q: %v", Variable, name, err)
	}
	return path
}
