package prepare

import "testing"

func TestLocate(t *testing.T) {
	const layout = "labels 1x2 3x2 1x1"
	for planned, want := range [][2]int{{0, 0}, {1, 0}, {2, 0}, {3, 1}, {3, 2}, {3, 3}, {4, 1}, {4, 2}, {4, 3}, {5, 0}, {0, 0}} {
		if page, part := Locate(layout, planned); [2]int{page, part} != want {
			t.Errorf("label %d is part %d of page %d, want %v", planned, part, page, want)
		}
	}
}
