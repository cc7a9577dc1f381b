package head

import (
	"net/http"
	"os"
	"testing"
)

func TestWindowsErasesAUnitByItself(t *testing.T) {
	s := &Server{options: Options{Dir: os.TempDir()}}
	f, _, err := s.beginning(new(http.Request), Unit{})
	if err != nil {
		t.Fatal(err)
	}
	f.Close()
	if _, err := os.Stat(f.Name()); !os.IsNotExist(err) {
		t.Errorf("the file is still there: %v", err)
	}
}
