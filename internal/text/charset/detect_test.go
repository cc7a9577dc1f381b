package charset

import (
	"bytes"
	"testing"
)

func encode(t testing.TB, text, name string) []byte {
	_, e, _ := Lookup(name)
	data, err := e.NewEncoder().Bytes([]byte(text))
	if err != nil {
		t.Fatalf("%q in %s: %v", text, name, err)
	}
	return data
}

func find(data []byte, declared string) (name string, guessed bool) {
	if name, guessed = Sniff(data, declared); name == "" {
		name, guessed, _ = Detect(bytes.NewReader(data), declared)
	}
	return name, guessed
}

func TestGuess(t *testing.T) {
	for name, texts := range map[string][]string{
		"windows-1252": {"Müller – 5 €", "5 µg", "£12.50", "37 °C", "½ tablet", "JOSÉ MUÑOZ", "it’s “fine”", "Søren Kjær", "Nº 5", "12 m²", "Ø 12", "¥500", "Zoë", "CONCEIÇÃO"},
		"ibm850":       {"Größe 5 µg ┌──┐", "5 µg", "Müller", "║ Total ║\n╚═══════╝"},
		"windows-1250": {"Łódź, ilość 5, příjem", "Dvořák, Přerov"},
		"ibm852":       {"Zażółć gęślą jaźń"},
		"windows-1251": {"Сумма к оплате", "СУММА К ОПЛАТЕ ЗА МЕСЯЦ"},
		"ibm866":       {"Сумма к оплате"},
		"windows-1253": {"Σύνολο προς πληρωμή"},
		"windows-1254": {"Yılmaz, ödeme başarılı"},
		"shift_jis":    {"請求書 合計金額"},
		"euc-kr":       {"청구서 합계 금액입니다"},
		"gbk":          {"发票总金额，谢谢惠顾"},
		"iso-2022-jp":  {"請求書\n"},
		"utf-16le":     {"Invoice 12\r\n"},
		"utf-16be":     {"Invoice 12\r\n"},
		"ibm037":       {"TOTAL DUE  12.50\n"},
	} {
		for _, text := range texts {
			if got, guessed := find(encode(t, text, name), ""); got != name || !guessed {
				t.Errorf("%q in %s: got %s, guessed: %t", text, name, got, guessed)
			}
		}
	}
}

func TestDeclared(t *testing.T) {
	for _, c := range []struct{ text, declared, want string }{
		{"plain", "ibm850", "ibm850"},
		{"M\xfcller", "ibm850", "ibm850"},
		{"Müller", "ibm850", "utf-8"},
		{"5 μg", "windows-1250", "utf-8"},
		{"田中", "shift_jis", "utf-8"},
		{"P\xd3\xa3KA", "windows-1250", "windows-1250"}, // also valid UTF-8
		{"\ufeffplain", "ibm850", "utf-8"},
		{"\xff\xfea\x00", "utf-8", "utf-16le"},
		{"a\x00b\x00", "utf-16", "utf-16le"},
		{"plain text\n", "utf-16", "utf-8"},
		{"plain text\n", "ibm037", "utf-8"},
		{"M\xfcller", "utf-8", "windows-1252"},
		{"M\xfcller", "us-ascii", "windows-1252"},
		{"Müller, Jos\xc3 ", "", "utf-8"}, // cut in the middle of a letter
		{"Иванов Ив\xd0 12", "", "utf-8"},
		{"ITEM\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00 1", "", "utf-8"},
	} {
		if got, _ := find([]byte(c.text), c.declared); got != c.want {
			t.Errorf("%q declared as %q: got %s, want %s", c.text, c.declared, got, c.want)
		}
	}
}
