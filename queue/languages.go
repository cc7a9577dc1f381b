package queue

// What the state machine knows of printer languages is fixed by the cluster version, so it does not use internal/device/language.
// A test compares the two.

const (
	formatZPL     = "application/vnd.zebra-zpl"
	formatEPL     = "application/vnd.eltron-epl"
	formatTSPL    = "application/vnd.tsc-tspl"
	formatReceipt = "application/vnd.escpos"

	otherLanguages = "pclxl, ps, pdf, zpl, epl, tspl, escpos" // for a message that names pcl first
)

func isLabelFormat(format string) bool {
	return format == formatZPL || format == formatEPL || format == formatTSPL
}

// onlyReportsBusy reports whether the printers of a format say that they print, but not how much is left.
func onlyReportsBusy(format string) bool { return format == formatTSPL }

// isLabelDialect reports whether a value of the URI option status is for label printers.
func isLabelDialect(status string) bool { return status == "zpl" || status == "tspl" }
