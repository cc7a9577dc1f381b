package printer

import (
	"bufio"
	"bytes"
	"image"
	"io"
	"net"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"

	"printq/integration/testsize"
	"printq/printer/render"
	"printq/printer/render/rendertest"
	"printq/queue/queuepb"
)

// An LPD queue gets the sheets of a copy as one PDF. After a failure, it gets only the remaining sheets.
func TestLPDJoinsSheets(t *testing.T) {
	testsize.NeedFull(t, "it waits for a new claim")
	t.Parallel()
	r := rendertest.Borrow(t)
	for _, c := range []struct {
		option, duplex string
		copies, units  int
		first, rest    string
	}{
		{"page-ranges=1-5", "OFF", 1, 5, "12345", "2345"},
		{"sides=two-sided-long-edge", "ON", 1, 3, "12345", "345"},
		{"page-ranges=2-3", "OFF", 2, 4, "2 3 2 3", "3 2 3"},
	} {
		address, jobs := refuseFirstLPDJob(t)
		uri := "lpd://" + address + "/q?speaks=pdf&pjl=oneway&snmp=off"
		d, err := Open(uri)
		if err != nil {
			t.Fatal(err)
		}
		l := printAs(t, uri, d, Options{Renderer: r, Dir: t.TempDir()})
		l.submitPDF(rendertest.Coded(1, 2, 3, 4, 5), c.copies, c.option)
		l.awaitJob(1, "held in-doubt 0")
		l.fact(&queuepb.Command{Body: &queuepb.Command_Resolve{Resolve: &queuepb.Resolve{Job: 1, Answer: &queuepb.Resolve_Printed{Printed: 1}}}})
		l.awaitUnits(1, c.units)
		for _, want := range []string{c.first, c.rest} {
			data := <-jobs
			expect(t, codesOfPDFs(t, r, data), want)
			if !bytes.Contains(data, []byte("DUPLEX = "+c.duplex)) || !bytes.Contains(data, []byte("@PJL EOJ")) {
				t.Errorf("%s: wrong PJL in %.400q", c.option, data)
			}
		}
	}
}

// refuseFirstLPDJob starts a server that refuses the first job after its data, and returns what it receives of each job.
func refuseFirstLPDJob(t *testing.T) (string, <-chan []byte) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	jobs, verdict := make(chan []byte, 9), byte(1)
	var serving sync.WaitGroup
	serving.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			if data := readLPDJob(conn); data != nil {
				jobs <- data
				conn.Write([]byte{verdict})
				verdict = 0
			}
			conn.Close()
		}
	})
	t.Cleanup(func() {
		listener.Close()
		serving.Wait()
	})
	return listener.Addr().String(), jobs
}

// readLPDJob returns the data file without acknowledging it, or nil.
func readLPDJob(conn net.Conn) (file []byte) {
	r := bufio.NewReader(conn)
	r.ReadString('\n') // the queue
	for range 2 {
		conn.Write([]byte{0})
		line, err := r.ReadString('\n')
		if err != nil {
			return nil
		}
		number, _, _ := strings.Cut(line[1:], " ")
		size, _ := strconv.Atoi(number)
		file = make([]byte, size+1)
		conn.Write([]byte{0})
		if _, err := io.ReadFull(r, file); err != nil {
			return nil
		}
	}
	return file
}

// codesOfPDFs returns a word for each PDF in data, with the numbers that its pages show.
func codesOfPDFs(t *testing.T, r *render.Renderer, data []byte) (words string) {
	for _, pdf := range regexp.MustCompile(`(?s)%PDF-.*?%%EOF`).FindAll(data, -1) {
		d := r.Document(bytes.NewReader(pdf), int64(len(pdf)))
		pages, _ := d.Pages(t.Context())
		for page := range pages {
			picture, err := d.Draw(t.Context(), page+1, render.Look{DPI: 30, Gray: true})
			if err != nil {
				t.Fatal(err)
			}
			number, _ := rendertest.ReadCode(picture.(*image.Gray))
			words += strconv.Itoa(number)
		}
		words += " "
	}
	return strings.TrimSpace(words)
}
