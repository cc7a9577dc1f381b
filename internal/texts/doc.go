// Package texts reads the texts that people type and save, and makes texts safe to store and show.
package texts
