package field

import "testing"

func TestPageRanges(t *testing.T) {
	s := newSite(t)
	_, out := s.addFile(t, "laser", "speaks=ps&pjl=oneway", nil).print(t, Input(t, "office/six.pdf"), "page-ranges=1-2,5")
	if pages := ghostscript(t, out, 30); len(pages) != 3 {
		t.Errorf("%d pages came out, want 3", len(pages))
	}
	_, out = s.addFile(t, "labels", "speaks=zpl", nil).print(t, Input(t, "office/six.pdf"), "page-ranges=1-2,5")
	if labels := zebra(t, out, 400, 400); len(labels) != 3 {
		t.Errorf("%d labels came out, want 3", len(labels))
	}
}
