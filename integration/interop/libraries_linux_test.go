package interop

import (
	"context"
	"os"
	"path/filepath"
	"slices"
)

// debianPython is the Python for which Debian installs its modules.
const debianPython = "/usr/bin/python3"

// A program is the command of a client in testdata. Each takes the arguments "print PRINTER FILE NAME=VALUE...".
type program []string

func (p program) call(ctx context.Context, d desk, args ...string) string {
	d.t.Helper()
	return d.run(ctx, p[0], slices.Concat(p[1:], args)...)
}

func (p program) print(ctx context.Context, d desk, printer *sitePrinter, o order) {
	p.call(ctx, d, append([]string{"print", printer.name, documentFile}, o.options()...)...)
}

// install copies a file of testdata to the home directory, and returns its path.
func (h *host) install(name string) string {
	h.t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		h.t.Fatal(err)
	}
	return h.write(name, string(text))
}

type pycups struct{ program }

// newPycups names the server with cups.setServer, or as the host of the connection.
func newPycups(how string) func(context.Context, desk) client {
	return func(_ context.Context, d desk) client {
		d.need("python3-cups", "env", debianPython, "-c", "import cups")
		return pycups{program{"env", debianPython, d.install("client.py"), how, d.server}}
	}
}

func (p pycups) list(ctx context.Context, d desk) string { return p.call(ctx, d, "list") }

func (pycups) entry(p *sitePrinter) string { return p.name }

func (p pycups) cancel(ctx context.Context, d desk, _ string) { p.call(ctx, d, "cancel") }

func (pycups) example(ctx context.Context, d desk) {
	d.run(ctx, "env", debianPython, "-c", d.manual("applications.md", "python", "pycups"))
}

type java struct{ program }

func newJava(ctx context.Context, d desk) client {
	d.find("lpr")                                                                                                // Java prints with it
	d.env = append(d.env, "CUPS_SERVER="+d.server, "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC") // these start faster
	d.run(ctx, "javac", "-Xlint:all", "-Werror", d.install("Client.java"), d.write("Print.java", d.manual("applications.md", "java", "javax.print")))
	return java{program{"java", "Client"}}
}

func (j java) list(ctx context.Context, d desk) string { return j.call(ctx, d, "list") }

// entry has the size for which Java lays out pages by default. Java names the shorter edge first.
func (java) entry(p *sitePrinter) string {
	return p.name + " " + millimeters(min(p.loaded.width, p.loaded.height), max(p.loaded.width, p.loaded.height))
}

// restrict puts a job with a tray on Letter. In javax.print a tray replaces the size, and without a size it asks for Letter.
func (java) restrict(o order) order {
	if o.tray != "" {
		o.size = letter
	}
	return o
}

func (java) example(ctx context.Context, d desk) { d.run(ctx, "java", "Print") }

type nodeIPP struct{ program }

func newNodeIPP(_ context.Context, d desk) client {
	d.env = append(d.env, "NODE_PATH="+os.Getenv("NODE_PATH"))
	d.need("npm's ipp", "node", "-e", `require("ipp")`)
	return nodeIPP{program{"node", d.install("client.cjs"), d.server}}
}

func (nodeIPP) example(ctx context.Context, d desk) {
	d.run(ctx, "node", "-e", d.manual("applications.md", "js", "ipp"))
}
