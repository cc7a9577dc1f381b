package people

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"printq/http/access/oidc"
	"printq/http/access/oidc/oidctest"
)

func TestProviderCheck(t *testing.T) {
	p, err := oidc.New(oidctest.Start(t).Config())
	if err != nil {
		t.Fatal(err)
	}
	o := &OpenID{Provider: p, Origin: "https://print.example"}
	for _, hasDirectory := range []bool{false, true} {
		said := fmt.Sprint(openIDProvider{o, hasDirectory}.check(httptest.NewRequest("POST", "/", nil)))
		if !strings.Contains(said, "register https://print.example"+callbackPath) || strings.Contains(said, "set --oidc-link") != hasDirectory {
			t.Errorf("with a directory: %v; the check says %s", hasDirectory, said)
		}
	}
}
