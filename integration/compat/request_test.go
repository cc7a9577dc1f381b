package compat

import (
	"context"
	"fmt"
	"net/http"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/integration/internal/harness"
)

func jobPath(id uint64) string { return fmt.Sprint("/v1/jobs/", id) }

// askIPP sends a request to a printer.
func askIPP(ctx context.Context, t *testing.T, member *harness.Member, printer string, m *goipp.Message, document string, attributes ...goipp.Attribute) (answer goipp.Message) {
	t.Helper()
	path := "/ipp/print/" + printer
	m.Operation = append(goipp.Attributes{
		goipp.MakeAttribute("attributes-charset", goipp.TagCharset, goipp.String("utf-8")),
		goipp.MakeAttribute("attributes-natural-language", goipp.TagLanguage, goipp.String("en")),
		goipp.MakeAttribute("printer-uri", goipp.TagURI, goipp.String("ipp://"+member.Addr+path)),
	}, attributes...)
	body, err := m.EncodeBytes()
	check(t, err)
	_, body, err = member.Do(ctx, &harness.Request{
		Method: http.MethodPost, Path: path, ContentType: goipp.ContentType, Body: harness.InMemory(append(body, document...)),
	})
	check(t, err)
	check(t, answer.DecodeBytes(body))
	return answer
}
