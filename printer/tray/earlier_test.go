package tray

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"printq/printer/device"
	"printq/queue"
)

// The token of a log that is gone, and lower ones of the log that has replaced it.
var lostToken, newToken, laterToken = token(5, 900), token(2, 7), token(3, 9)

// printLost prints job 1, of two pages, for the log that is gone.
func printLost(t *testing.T, tray *Tray) (epoch string, err error) {
	epoch = open(t, tray, lostToken).Epoch
	for page := 1; page <= 2 && err == nil; page++ {
		err = tray.Print(t.Context(), unit(lostToken, epoch, 901, 1, page, 2))
	}
	return epoch, err
}

// printAdopted ends an epoch and prints what is missing of another job 1.
func printAdopted(t *testing.T, tray *Tray, tok queue.Token, epoch, ext string) error {
	s, err := tray.Open(t.Context(), device.Opening{Token: tok, Cluster: "c", Adopt: true, Renew: epoch})
	for page := s.Mark.Page + 1; page <= 2 && err == nil; page++ {
		u := unit(tok, s.Epoch, 8, 1, page, 2)
		u.Ext = ext
		err = tray.Print(t.Context(), u)
	}
	return err
}

// wantAllFiles checks that both pages of both jobs have their files, and that those of the new job are in pages/.
func wantAllFiles(t *testing.T, dir, ext string) {
	t.Helper()
	pages := read(t, dir).Pages
	if len(pages) != 4 {
		t.Fatalf("%d pages are out", len(pages))
	}
	for _, p := range pages {
		if err := p.Verify(); err != nil {
			t.Error(err)
		}
	}
	for _, p := range pages[2:] {
		got, err := os.ReadFile(filepath.Join(dir, "pages", fmt.Sprintf("1-1-%d.%s", p.Page, ext)))
		if !bytes.Equal(got, content(p.Token, 1, p.Page)) {
			t.Errorf("page %d of the new job is %q, %v", p.Page, got, err)
		}
	}
}

func TestAdoptedTrayKeepsPages(t *testing.T) {
	for _, ext := range []string{"txt", "pdf", "zpl"} {
		dir := t.TempDir()
		tray := New(dir, Options{})
		epoch, err := printLost(t, tray)
		if err := errors.Join(err, printAdopted(t, tray, newToken, epoch, ext)); err != nil {
			t.Fatal(err)
		}
		wantAllFiles(t, dir, ext)
	}
}

// The last page of the lost job counts, but its writer died before it moved the file to pages/.
func TestAdoptedTrayPlacesLastPage(t *testing.T) {
	dir := t.TempDir()
	old, placed := New(dir, Options{}), 0
	old.before = func(step string) error {
		if step == "place" {
			if placed++; placed == 2 {
				return errCrash
			}
		}
		return nil
	}
	epoch, err := printLost(t, old)
	if !errors.Is(err, errCrash) {
		t.Fatal(err)
	}
	if err := printAdopted(t, New(dir, Options{}), newToken, epoch, "txt"); err != nil {
		t.Fatal(err)
	}
	wantAllFiles(t, dir, "txt")
}

// The writer that adopts stops before any step. It dies there, or goes on after its successor has finished.
func TestAdopterStoppedAnywhere(t *testing.T) {
	t.Parallel()
	for n, stopped := 0, true; stopped; n++ {
		dir := t.TempDir()
		epoch, err := printLost(t, New(dir, Options{}))
		if err != nil {
			t.Fatal(err)
		}
		adopter, steps, dies := New(dir, Options{}), 0, n%2 == 1
		stopped = false
		adopter.before = func(string) error {
			if steps++; steps == n/2+1 {
				stopped = true
				if err := printAdopted(t, New(dir, Options{}), laterToken, epoch, "txt"); err != nil {
					t.Fatal(err)
				}
			}
			if stopped && dies {
				return errCrash
			}
			return nil
		}
		if err := printAdopted(t, adopter, newToken, epoch, "txt"); err != nil && !stopped {
			t.Fatal(err)
		}
		wantAllFiles(t, dir, "txt")
	}
}
