//go:build unix

package cups_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"printq/integration/internal/press"
)

// behindLPD puts a print server in front of a socket printer. It passes on the data files of jobs (RFC 1179).
func behindLPD(t *testing.T, p *press.Press) *press.Press {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	printer := strings.TrimPrefix(p.URI, "socket://")
	var server sync.WaitGroup
	server.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			if err := receiveJob(conn, printer); err != nil {
				t.Logf("print server: %v", err)
			}
			conn.Close()
		}
	})
	t.Cleanup(func() { l.Close(); server.Wait() })
	p.URI = "lpd://" + l.Addr().String() + "/raw"
	return p
}

func receiveJob(conn net.Conn, printer string) error {
	const receive, dataFile = 2, 3
	r := bufio.NewReader(conn)
	if line, err := r.ReadString('\n'); err != nil || line[0] != receive {
		return err
	}
	for {
		conn.Write([]byte{0})
		line, err := r.ReadString('\n')
		if err != nil {
			return nil // the job has ended
		}
		size := 0
		fmt.Sscan(line[1:], &size)
		conn.Write([]byte{0})
		file := make([]byte, size+1)
		if _, err := io.ReadFull(r, file); err != nil {
			return err
		}
		if line[0] == dataFile {
			if err := send(printer, file[:size]); err != nil {
				return err
			}
		}
	}
}

func send(printer string, data []byte) error {
	conn, err := net.Dial("tcp", printer)
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = conn.Write(data)
	return err
}
