package raw

import (
	"bufio"
	"bytes"
	"io"
	"testing"
	"testing/iotest"

	"printq/printer/codec/pjl"
)

// FuzzPreamble: the result does not depend on how the bytes arrive, and only questions and repeated exit sequences are
// removed.
func FuzzPreamble(f *testing.F) {
	for _, s := range []string{
		"", "text", pjl.UEL, pjl.UEL + "@PJL ECHO x\r\n" + pjl.UEL + "data", "@PJL JOB NAME=\"a\"\n\n@PJL ENTER LANGUAGE=PCL\n\x1bE",
		pjl.UEL + "\rECHO x\n", "@PJL SET JOBNAME = \xff\n@PJL INFO STATUS", pjl.UEL + pjl.UEL + "\r\n\r\n@PJL", "@PJL JOB NAME=\"open",
	} {
		f.Add([]byte(s))
	}
	read := func(t *testing.T, r io.Reader) (p *preamble, all, said []byte) {
		var w bytes.Buffer
		b := bufio.NewReaderSize(r, maxLine)
		p, err := readPreamble(b, &w)
		if err != nil {
			t.Fatal(err)
		}
		rest, err := io.ReadAll(b)
		if err != nil {
			t.Fatal(err)
		}
		return p, append(bytes.Clone(p.kept), rest...), w.Bytes()
	}
	f.Fuzz(func(t *testing.T, document []byte) {
		p, all, said := read(t, bytes.NewReader(document))
		q, others, saidToo := read(t, iotest.OneByteReader(bytes.NewReader(document)))
		if !bytes.Equal(all, others) || !bytes.Equal(said, saidToo) || p.name != q.name || p.prints != q.prints {
			t.Errorf("byte by byte it is %q, %q, %+v; else %q, %q, %+v", others, saidToo, q, all, said, p)
		}
		if len(said) == 0 && !bytes.Contains(document, []byte(pjl.UEL+pjl.UEL)) && !bytes.Equal(all, document) {
			t.Errorf("%q became %q", document, all)
		}
		if !p.prints && len(bytes.TrimSpace(all)) > 0 && !bytes.HasPrefix(all, []byte(pjl.UEL)) && !bytes.HasPrefix(all, []byte(pjl.Prefix)) {
			t.Errorf("%q would not be printed", all)
		}
	})
}
