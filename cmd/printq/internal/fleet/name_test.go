package fleet

import (
	"os"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func TestValidName(t *testing.T) {
	for name, want := range map[string]string{
		"a--b_c.-": "a--b_c.-", "Büro": "Buro", "Bu\u0308ro": "Buro", "Straße - Łódź": "Strasse-Lodz", "lab+1": "lab-1", `\\server\HP (Copy 1)`: "server-HP-Copy-1",
		".hidden": "hidden", "Принтер 1": "", "***": "", strings.Repeat("a", 200): strings.Repeat("a", 127),
	} {
		if got := ValidName(name); got != want {
			t.Errorf("%q becomes %q, want %q", name, got, want)
		}
	}
}

// Windows PowerShell 5.1 writes a #TYPE line, and a byte order mark with UTF8 and Unicode. PowerShell 7 writes neither.
func TestEncodingsOfPowerShell(t *testing.T) {
	const (
		kind  = "#TYPE Microsoft.Management.Infrastructure.CimInstance#ROOT/StandardCimv2/MSFT_Printer\r\n"
		table = "\"Description\",\"Name\",\"Comment\",\"PortName\"\r\n,\"Küche 1\",,\"IP_192.0.2.1\"\r\n"
	)
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(kind + table)
	for _, text := range []string{table, "\ufeff" + kind + table, utf16, kind + strings.ReplaceAll(table, ",", ";")} {
		l := read(t, text)
		_ = l.resolveAddresses(nil, nil) // only a detector can fail
		if len(l.Rows) != 1 || l.Rows[0].Name != "Kuche-1" || l.Rows[0].Cells[infoColumn] != "Küche 1" || l.Rows[0].Cells[deviceColumn] != "socket://192.0.2.1" {
			t.Errorf("%q: rows %+v, problems %v", text, l.Rows, l.Problems)
		}
	}
}

func TestManualHasTheWindowsExport(t *testing.T) {
	if page, err := os.ReadFile("../../../../docs/operating/fleet.md"); err != nil || !strings.Contains(string(page), WindowsExport) {
		t.Errorf("fleet.md lacks %s: %v", WindowsExport, err)
	}
}
