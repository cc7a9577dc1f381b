package compose_test

import (
	"strings"
	"testing"

	"printq/printer/document"
	"printq/printer/stream/internal/send"
	. "printq/printer/stream/internal/streamtest"
)

func TestUnfinishedDocumentHarmsNoOther(t *testing.T) {
	const a, tsplA = "^XA^FD<a>^FS^XZ", "CLS\r\nTEXT <a>\r\n"
	for name, c := range map[string]struct{ units, want string }{
		"open format":       {"^XA^FD<a>^FS", "<z>"},
		"stray start":       {a + "^XA", "<a> <z>"},
		"short image":       {"^XA^FD<a>^FS^GFB,500,500,10,xx^FS^XZ", "<z>"},
		"large short image": {"^XA^GFB,300000,300000,10," + strings.Repeat("x", send.MaxWholeUnit), "<z>"},
		"short download":    {a + "~DGR:A.GRF,80,8,FF", "<a> <z>"},
		"caret":             {"^XA^CC++FD<a>+FS+XZ", "<a> <z>"},
		"tilde":             {"~CT#" + a + "|#CC++XA+FD<b>+FS+XZ+XA", "<a> <b> <z>"},
		"half a change":     {a + "~CC", "<a> <z>"},
		"TSPL line":         {tsplA + "PRINT 1", "<a> <z>"},
		"TSPL image":        {tsplA + "BITMAP 0,0,10,50,0,xx\r\nPRINT 1\r\n", "<z>"},
	} {
		format, next, queries := document.ZPL, "^XA^FD<z>^FS^XZ", []string{"speaks=zpl", "status=zpl", "status=zpl&count=on"}
		if strings.HasPrefix(name, "TSPL") {
			format, next, queries = document.TSPL, "CLS\r\nTEXT <z>\r\nPRINT 1\r\n", []string{"speaks=tspl", "status=tspl"}
		}
		for _, query := range queries {
			WithLabelRig(t, query, func(x *LabelRig) {
				_, first := x.Print(format, strings.Split(c.units, "|")...)
				_, second := x.Print(format, next)
				if got := x.Paper(); first != nil || second != nil || got != c.want {
					t.Errorf("%s, %s: got %q, want %q; errors: %v, %v", name, query, got, c.want, first, second)
				}
			})
		}
	}
}
