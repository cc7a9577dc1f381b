// Code generated from printer/language by go test ./http/console -rewrite. DO NOT EDIT.

export const languages = [
  { keyword: "pcl", title: "PCL", hint: "most office printers", format: "application/vnd.hp-pcl", paper: "sheets" },
  { keyword: "pclxl", title: "PCL XL", hint: "also called PCL 6", format: "application/vnd.hp-pclxl", paper: "sheets" },
  { keyword: "ps", title: "PostScript", hint: "", format: "application/postscript", paper: "sheets" },
  { keyword: "pdf", title: "PDF", hint: "", format: "application/pdf", paper: "sheets" },
  { keyword: "zpl", title: "ZPL", hint: "Zebra label printers", format: "application/vnd.zebra-zpl", paper: "labels", needsSize: true },
  { keyword: "epl", title: "EPL", hint: "older Zebra and Eltron label printers", format: "application/vnd.eltron-epl", paper: "labels", needsSize: true },
  { keyword: "tspl", title: "TSPL", hint: "TSC label printers", format: "application/vnd.tsc-tspl", paper: "labels", needsSize: true },
  { keyword: "escpos", title: "ESC/POS", hint: "receipt printers", format: "application/vnd.escpos", paper: "receipts" },
  { keyword: "star", title: "Star raster", hint: "Star TSP100 to TSP100III, TSP650 and TSP700", format: "application/vnd.star.raster", paper: "receipts" },
  { keyword: "starprnt", title: "StarPRNT", hint: "Star mC-Print, mPOP and TSP100IV", format: "application/vnd.star.starprnt", paper: "receipts" },
  { keyword: "ql", title: "Brother QL", hint: "Brother label printers", format: "application/vnd.brother-ql", paper: "labels" },
];

/** @type {Record<string, string>} The keywords for the other names that a URI may have. */
export const synonyms = {
  pcl5: "pcl",
  pcl5c: "pcl",
  pcl5e: "pcl",
  pcl6: "pclxl",
  pxl: "pclxl",
  postscript: "ps",
  postscript3: "ps",
  ps3: "ps",
  zpl2: "zpl",
  zplii: "zpl",
  epl2: "epl",
  tspl2: "tspl",
  starraster: "star",
  brotherql: "ql",
};

/** What a person can say about a printer, and the query of its socket: URI. */
export const socketKinds = [
  { title: "Office printer (PCL)", query: "speaks=pcl" },
  { title: "Zebra label printer (ZPL)", query: "status=zpl" },
  { title: "Other label printer, with TSPL", query: "speaks=tspl" },
  { title: "Other label printer, with ZPL", query: "speaks=zpl&poll=off" },
  { title: "Older label printer (EPL)", query: "speaks=epl" },
  { title: "Receipt printer (ESC/POS), other than Epson TM", query: "speaks=escpos&dpi=180" },
  { title: "Star TSP100 to TSP100III, TSP650 or TSP700", query: "status=star" },
  { title: "Star mC-Print, mPOP or TSP100IV", query: "speaks=starprnt&status=star" },
  { title: "Brother QL label printer", query: "status=ql" },
  { title: "Epson TM receipt printer", query: "status=escpos&dpi=180" },
];
