package http

import (
	"fmt"
	nethttp "net/http"
	"path"
	"strings"

	"printq/http/console"
	"printq/http/rest/call"
)

// root sends browsers to the console, and tells other clients where the API is.
func (s *Server) root(w *call.Response, r *nethttp.Request) error {
	w.Header().Set("Vary", "Accept")
	if strings.Contains(r.Header.Get("Accept"), "text/html") {
		w.Header().Set("Location", "/console/")
		w.WriteHeader(nethttp.StatusSeeOther)
		return nil
	}
	return w.JSON(nethttp.StatusOK, map[string]string{"api": "/openapi.json", "console": "/console/"})
}

// consoleFile answers with a file of the console, or with its page if the path names none.
func (s *Server) consoleFile(w *call.Response, r *nethttp.Request) error {
	file := console.Find(path.Join(r.PathValue("folder"), r.PathValue("file")))
	if file == nil {
		return fmt.Errorf("%w: %s: the console is at /console/", call.ErrNoRoute, r.URL.Path)
	}
	h := w.Header()
	if file.Page { // never from a cache: its policy names the servers
		h.Set("Content-Security-Policy", console.Policy(s.member.Servers(r)))
		h.Set("Referrer-Policy", "no-referrer")
	} else {
		h.Set("Cache-Control", "no-cache") // a browser asks each time whether the program has changed
		h.Set("ETag", file.Tag)
		if r.Header.Get("If-None-Match") == file.Tag {
			w.WriteHeader(nethttp.StatusNotModified)
			return nil
		}
	}
	w.Send(nethttp.StatusOK, file.Type, file.Content)
	return nil
}
