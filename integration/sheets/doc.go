// Package sheets tests what office printers get. Decoders that others wrote print the PostScript and PCL XL of a sheet, and the
// result must agree with the sheet's plain image in shape and in ink.
//
// Ghostscript decodes PostScript. GhostPCL decodes PCL XL if gpcl6 is in the PATH. With -v each test reports its ten worst
// documents, and -artifacts keeps their pictures. To compare other documents:
//
//	PRINTQ_FULL=1 go test ./integration/sheets -run Documents -v -files '/some/folder/*.pdf'
//
// To compare only the later pages of the corpus:
//
//	PRINTQ_LONG=1 go test ./integration/sheets -run Corpus -v -from 2
package sheets
