package clients

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"printq/http/api"
	"printq/integration/internal/harness"
)

// TestLostAnswer submits a document again as a new job. If the client has lost the first answer, the second job
// is held as a possible duplicate. If it has read the first answer, both are printed.
func TestLostAnswer(t *testing.T) {
	t.Parallel()
	ctx := harness.Within(t, 60*time.Second)
	c := harness.StartCluster(ctx, t)
	c.Printer(ctx, "office", "")
	d := harness.TextOf("office", "label", 2, 1)
	first := ippCreate(ctx, t, c.Members[0], d)
	sendAndLoseAnswer(ctx, t, c.Members[0].Addr, d, first)
	if _, err := c.WaitJob(ctx, first, func(j *api.Job) bool { return j.Bytes > 0 }); err != nil {
		t.Fatal(err)
	}
	taken(ctx, c, d, first)
	again := ippCreate(ctx, t, c.Members[1], d)
	if err := ippDocument(ctx, c.Members[1], d, again); err != nil {
		t.Fatal(err)
	}
	j, err := c.WaitJob(ctx, again, func(*api.Job) bool { return true })
	if err != nil || j.State != "held" || j.Reason != "possible-duplicate" || j.DuplicateOf != first {
		t.Fatalf("a job that may be another once more: %+v, %v", j, err)
	}
	if err := c.Call(ctx, http.MethodPost, fmt.Sprintf("/v1/jobs/%d/cancel", again), struct{}{}, nil); err != nil {
		t.Fatal(err)
	}
	for i := range 2 {
		// The user wants it twice: the same bytes in two acknowledged jobs.
		wanted := harness.TextOf("office", "poster", 1, 1)
		for range 2 {
			id := ippCreate(ctx, t, c.Members[i], wanted)
			if err := ippDocument(ctx, c.Members[i], wanted, id); err != nil {
				t.Fatal(err)
			}
			if _, err := c.WaitJob(ctx, id, harness.Ended); err != nil {
				t.Errorf("wanted again: %v", err)
			}
		}
	}
}

// sendAndLoseAnswer sends a small document, and returns once the network has lost the answer.
func sendAndLoseAnswer(ctx context.Context, t *testing.T, addr string, d *harness.Document, job uint64) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	c, err := connect(ctx, addr)
	must(err)
	t.Cleanup(func() { c.Close() })
	r, err := d.Data.Open()
	must(err)
	defer r.Close()
	document, err := io.ReadAll(r)
	must(err)
	body := append(ippSend(d, job), document...)
	must(loseAnswerTo(ctx, c, fmt.Sprintf("POST /ipp/print HTTP/1.1\r\nHost: %s\r\nContent-Type: application/ipp\r\nAuthorization: %s\r\nContent-Length: %d\r\n\r\n%s",
		addr, harness.Administrator(), len(body), body)))
}

// loseAnswerTo sends a request, and returns once the answer has been dropped before this host could acknowledge it.
func loseAnswerTo(ctx context.Context, c *net.TCPConn, request string) (err error) {
	const flagsAt, push = 13, 0x08 // in the TCP header
	dropPushed := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_B | unix.BPF_ABS, K: flagsAt},
		{Code: unix.BPF_JMP | unix.BPF_JSET | unix.BPF_K, K: push, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K},
		{Code: unix.BPF_RET | unix.BPF_K, K: math.MaxUint32},
	}
	socket, err := c.SyscallConn()
	if err != nil {
		return err
	}
	_ = socket.Control(func(fd uintptr) { // the connection is open
		err = unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: uint16(len(dropPushed)), Filter: &dropPushed[0]})
		if err == nil {
			_, err = io.WriteString(c, request)
		}
		var counters [unix.SK_MEMINFO_VARS]uint32
		for size := uint32(unsafe.Sizeof(counters)); err == nil && counters[unix.SK_MEMINFO_DROPS] == 0; err = cmp.Or(err, ctx.Err()) {
			harness.Sleep(ctx, time.Millisecond)
			_, _, _ = unix.Syscall6(unix.SYS_GETSOCKOPT, fd, unix.SOL_SOCKET, unix.SO_MEMINFO, uintptr(unsafe.Pointer(&counters)), uintptr(unsafe.Pointer(&size)), 0)
			_, err = unix.Getpeername(int(fd)) // fails after a reset
		}
	})
	return err
}
