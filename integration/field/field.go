// Package field has documents in the shape of what warehouses, shops and offices send, and tests what comes out of them.
package field

import (
	"embed"
	"testing"
)

//go:embed testdata
var inputs embed.FS

// Input returns a document by its path below testdata, such as "labels/designer.zpl".
func Input(t testing.TB, name string) []byte {
	t.Helper()
	data, err := inputs.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return data
}
