package peer

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"log/slog"
	"net"
	"reflect"
	"slices"
	"testing"
	"testing/iotest"
	"time"

	"printq/log"
)

func FuzzHello(f *testing.F) {
	good, _ := hello{purpose: stream, run: 3, cluster: "c", header: []byte("header")}.encode()
	f.Add(good)
	f.Add(good[:20])
	f.Fuzz(func(t *testing.T, data []byte) {
		r := bytes.NewReader(data)
		h, err := readHello(r)
		if err != nil {
			return
		}
		again, err := h.encode()
		if err != nil || !bytes.Equal(again, data[:len(data)-r.Len()]) {
			t.Fatalf("%+v encodes as %x, %v", h, again, err)
		}
	})
}

func FuzzReply(f *testing.F) {
	f.Add(reply{run: 2}.encode())
	f.Add(reply{run: 2, refusal: "no"}.encode())
	f.Add(reply{refusal: "no", removed: true}.encode())
	f.Fuzz(func(t *testing.T, data []byte) {
		r, err := readReply(bytes.NewReader(data))
		if err != nil {
			return
		}
		if again, err := readReply(bytes.NewReader(r.encode())); err != nil || !reflect.DeepEqual(r, again) {
			t.Fatalf("%+v reads back as %+v, %v", r, again, err)
		}
	})
}

// What is read does not depend on how it arrives, and is what a reader finds that has everything before it.
func FuzzFrames(f *testing.F) {
	var some []byte
	for _, body := range []string{"", "short", string(make([]byte, 5000)), "y", string(make([]byte, 40_000)), "x"} {
		some = appendFrame(some, frame('k', body))
	}
	f.Add(append(some, goodbye...))
	f.Add(some[:100])
	const limit = 64 << 10
	f.Fuzz(func(t *testing.T, data []byte) {
		want, wantErr := naiveFrames(data, limit)
		for _, r := range []io.Reader{bytes.NewReader(data), iotest.HalfReader(bytes.NewReader(data))} {
			got := []string{}
			frames := newFrameReader(r, limit)
			kind, body, err := frames.next()
			for ; err == nil; kind, body, err = frames.next() {
				got = append(got, string(rune(kind))+string(body))
			}
			if !slices.Equal(got, want) || !errors.Is(err, wantErr) {
				t.Fatalf("%d frames, %v; want %d, %v", len(got), err, len(want), wantErr)
			}
		}
	})
}

func naiveFrames(data []byte, limit int) (frames []string, err error) {
	for len(data) > 0 {
		if len(data) < 4 {
			return frames, io.ErrUnexpectedEOF
		}
		n := int(binary.BigEndian.Uint32(data))
		switch {
		case n == 0:
			return frames, errGoodbye
		case n-1+frameHead > limit:
			return frames, errFrame
		case len(data) < n-1+frameHead:
			return frames, io.ErrUnexpectedEOF
		}
		end := frameHead + n - 1
		if log.Checksum(data[8:end]) != binary.BigEndian.Uint32(data[4:]) {
			return frames, errFrame
		}
		frames = append(frames, string(rune(data[8]))+string(data[frameHead:end]))
		data = data[end:]
	}
	return frames, io.EOF
}

func FuzzChunks(f *testing.F) {
	f.Add(raw(f, nil, []byte("abc")))
	f.Add(raw(f, errors.New("text"), []byte("abc")))
	f.Fuzz(func(t *testing.T, data []byte) {
		got, err := io.ReadAll(&chunkReader{r: bytes.NewReader(data)})
		if len(got) > len(data) {
			t.Fatal("more than was sent")
		}
		if err == nil && !bytes.Contains(data, []byte{chunkWhole, 0, 0, 0, 0}) {
			t.Fatal("whole, though nobody said so")
		}
	})
}

// FuzzStranger: whatever a stranger sends, before the handshake or after it, the handler learns nothing of it, and the
// stranger gets a refusal at most. The transport goes on.
func FuzzStranger(f *testing.F) {
	r := newRecorder()
	t := run(f, Options{ID: 1, Listener: newNetwork().listen("host1"), Logger: slog.New(slog.DiscardHandler)}, r)
	f.Cleanup(t.stop)
	t.SetCluster("c", map[uint64]string{2: ""})
	for _, p := range []purpose{urgent, bulk, stream, probe, 9} {
		b, _ := hello{purpose: p, cluster: "c", header: make([]byte, proofSize)}.encode()
		f.Add(true, appendFrame(b, frame('u', "forged")))
	}
	f.Add(false, []byte("GET / HTTP/1.1\r\n\r\n"))
	f.Add(false, []byte{22, 3, 1, 0, 1, 1})
	f.Fuzz(func(tt *testing.T, handshake bool, data []byte) {
		near, far := net.Pipe()
		go func() { t.serve(far); far.Close() }()
		defer near.Close()
		if !handshake {
			go func() { near.Write(data); near.Close() }()
			io.Copy(io.Discard, near)
		} else {
			conn, err := newIdentity(2, stranger).dial(near)
			if err != nil {
				tt.Fatal(err)
			}
			go func() { conn.Write(data); near.SetReadDeadline(time.Now().Add(20 * time.Millisecond)) }()
			if answer, err := readReply(conn); err == nil && answer.refusal == "" {
				tt.Fatalf("accepted %x", data)
			}
		}
		if got := append(r.seen(&r.frames), r.seen(&r.events)...); len(got) > 0 {
			tt.Fatalf("%x: the handler learned %q", data, got)
		}
	})
}
