package queue

import "printq/queue/queuepb"

// An upload is a document that arrives in chunks.
type upload struct {
	record
	queuepb.Upload
	have uint32 // chunks received
}

func (u *upload) bucket() Bucket { return Uploads }

func (u *upload) key() []byte { return u.Id }

// chunk adds a chunk to an upload. Chunks may arrive in any order and more than once.
func (t *transition) chunk(m *queuepb.Chunk) (repeated bool, err error) {
	u := t.uploads[string(m.Upload)]
	switch {
	case m.KeepAlive && u != nil:
		u.Touched = t.time
		t.touch(u)
		return false, nil
	case len(m.Upload) == 0 || len(m.Upload) > maxUploadID || m.N >= MaxChunks || t.payload.Length == 0 || t.payload.Length > MaxInline:
		return false, refuse("chunk", m.N, t.payload.Length, MaxChunks, MaxInline)
	case u == nil && len(t.uploads) >= maxUploads:
		return false, refuse("too-many-uploads", len(t.uploads))
	case u == nil:
		u = &upload{Upload: queuepb.Upload{Id: m.Upload}}
		if t.printers[m.Printer] != nil {
			u.Printer = m.Printer
		}
		t.uploads[string(u.Id)] = u
	case int(m.N) < len(u.Chunks) && u.Chunks[m.N].Length != 0:
		return true, nil
	}
	for int(m.N) >= len(u.Chunks) {
		u.Chunks = append(u.Chunks, &queuepb.Extent{})
	}
	u.Chunks[m.N] = t.payload.message()
	u.have++
	u.Bytes += uint64(t.payload.Length)
	u.Touched = t.time
	t.uploaded += uint64(t.payload.Length)
	t.result.Retain = append(t.result.Retain, t.payload)
	t.extendWait(m.Job)
	t.touch(u)
	return false, nil
}

// document returns the location of a command's document: the command's own payload, or the chunks of an upload. In the second case,
// the upload is closed and its chunks pass to the job.
func (t *transition) document(upload []byte, chunks uint32, size uint64) ([]*queuepb.Extent, error) {
	if chunks == 0 {
		if uint64(t.payload.Length) != size || size > MaxInline {
			return nil, refuse("inline-size", size, t.payload.Length, MaxInline)
		}
		t.result.Retain = append(t.result.Retain, t.payload)
		return []*queuepb.Extent{t.payload.message()}, nil
	}
	u := t.uploads[string(upload)]
	switch {
	case t.payload.Length != 0:
		return nil, refuse("inline-and-chunks")
	case u == nil:
		return nil, refuse("upload-gone")
	case u.have != chunks || len(u.Chunks) != int(chunks) || u.Bytes != size:
		return nil, refuse("upload-incomplete", u.have, chunks, u.Bytes, size)
	}
	t.dropUpload(u)
	return u.Chunks, nil
}

// discardUpload drops an upload, if it exists, and releases its chunks.
func (t *transition) discardUpload(id []byte) {
	u := t.uploads[string(id)]
	if u == nil {
		return
	}
	for _, x := range extentsOf(u.Chunks) {
		if x.Length != 0 {
			t.result.Release = append(t.result.Release, x)
		}
	}
	t.dropUpload(u)
}

func (t *transition) dropUpload(u *upload) {
	delete(t.uploads, string(u.Id))
	t.uploaded -= u.Bytes
	t.erase(u)
}
