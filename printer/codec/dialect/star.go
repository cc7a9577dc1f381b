package dialect

import (
	"fmt"
	"io"
	"strconv"

	"printq/printer/codec/escpos"
	"printq/printer/codec/star"
)

// Star is the dialect of Star's receipt printers, in both of their languages.
var Star = &Dialect{
	Name: "star", Printers: "a receipt printer by Star", Paper: receipts, Maker: "STAR",
	AskState: star.AskStatus, Query: "ESC ACK SOH", Read: readStar, Job: starJob, Greeting: starReceipt(0), Drawer: true, NoFonts: true,
	AskTally:   star.AskInOrder,
	Confirming: map[string]string{"confirm": ""}, Watching: map[string]string{"confirm": "off"},
}

func starReceipt(sheet int) string { return star.AskProcessed(fmt.Sprintf("%02d", sheet%100)) }

func readStar(from io.Reader, say func(Report) bool) error {
	return star.Read(from, func(a escpos.Answer) bool {
		if sheet, err := strconv.Atoi(a.ID); err == nil {
			return say(Report{Receipt: &sheet})
		}
		if a.Kind == escpos.InOrder {
			return say(Report{Tally: new(uint64(a.Byte))})
		}
		return a.Kind != escpos.WholeStatus || say(Report{State: new(ReceiptState(a.Status))})
	})
}

// starJob asks for the confirmation after the drawer pulse (BEL), as the driver does.
func starJob(j Job) (data string) {
	for _, n := range j.Sheets {
		sheet := j.Rendered[n]
		if j.Pulse {
			sheet += "\a"
		}
		if j.Receipts {
			sheet = star.AutomaticOn + sheet + starReceipt(n) + star.AutomaticOff
		}
		data += sheet
	}
	return data
}
