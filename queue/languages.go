package queue

import (
	"net/url"
	"slices"
	"strings"
)

// The state machine's knowledge of printer languages must change only with the cluster version. So this file has its own definitions
// instead of using printer/language. A test compares the two.

const (
	formatPDF      = "application/pdf"
	formatZPL      = "application/vnd.zebra-zpl"
	formatEPL      = "application/vnd.eltron-epl"
	formatTSPL     = "application/vnd.tsc-tspl"
	formatQL       = "application/vnd.brother-ql"
	formatReceipt  = "application/vnd.escpos"
	formatStar     = "application/vnd.star.raster"
	formatStarPRNT = "application/vnd.star.starprnt"
)

// isLabelFormat reports whether format is a label language. The argument edition is the job's Job.Edition. Brother QL counts only from
// the edition in which all members know that language.
func isLabelFormat(format string, edition uint32) bool {
	return format == formatZPL || format == formatEPL || format == formatTSPL || format == formatQL && edition >= LayersEdition
}

func isReceiptFormat(format string, version uint32) bool {
	return format == formatReceipt || version >= ownerVersion && (format == formatStar || format == formatStarPRNT)
}

// namesLanguage reports whether the URI option speaks or status lists one of the names. It ignores case and separators such as "-".
func namesLanguage(options url.Values, names []string) bool {
	typed := strings.ToLower(strings.Join(slices.Concat(options["speaks"], options["status"]), ","))
	typed = strings.NewReplacer(" ", "", "-", "", "_", "", "/", "").Replace(typed)
	return slices.ContainsFunc(strings.Split(typed, ","), func(name string) bool { return slices.Contains(names, name) })
}

// onlyReportsBusy reports whether printers of this format report only that they are printing, and not how much is left.
func onlyReportsBusy(format string) bool { return format == formatTSPL || format == formatQL }

// isLabelDialect reports whether a value of the URI option status is for label printers.
func isLabelDialect(status string) bool { return status == "zpl" || status == "tspl" || status == "ql" }

// rendersBinaryImage reports whether labels in this format are rendered as a single binary image.
func rendersBinaryImage(format string) bool { return format == formatEPL || format == formatTSPL }
