package ipp

import (
	"github.com/OpenPrinting/goipp"

	"printq/internal/texts"
)

// A request is an operation with its attributes, except for those that every request has.
type request struct {
	op        goipp.Op
	operation goipp.Attributes
	job       goipp.Attributes
	once      bool // it changes the printer's state, so it must not be repeated automatically
}

func (q request) encode(c *client) ([]byte, error) {
	m := goipp.NewRequest(*c.version, q.op, c.requestID.Add(1)&(1<<31-1))
	// RFC 8011 §4.1.4 requires charset and language first, in this order, and then the target.
	m.Operation = charsetAndLanguage()
	if q.op != goipp.OpCupsGetPrinters { // which has none
		m.Operation.Add(goipp.MakeAttr("printer-uri", goipp.TagURI, goipp.String(c.address.printerURI())))
	}
	m.Operation = append(m.Operation, q.operation...)
	m.Job = q.job
	return m.EncodeBytes()
}

func charsetAndLanguage() goipp.Attributes {
	return goipp.Attributes{
		goipp.MakeAttr("attributes-charset", goipp.TagCharset, goipp.String("utf-8")),
		goipp.MakeAttr("attributes-natural-language", goipp.TagLanguage, goipp.String("en")),
	}
}

func requestingUser() goipp.Attribute { return name("requesting-user-name", "printq") }

func name(attribute, value string) goipp.Attribute {
	return goipp.MakeAttr(attribute, goipp.TagName, goipp.String(texts.Clip(value, 255)))
}

func integer(attribute string, value int) goipp.Attribute {
	return goipp.MakeAttr(attribute, goipp.TagInteger, goipp.Integer(value))
}

func boolean(attribute string, value bool) goipp.Attribute {
	return goipp.MakeAttr(attribute, goipp.TagBoolean, goipp.Boolean(value))
}

func keywords(attribute string, values ...string) goipp.Attribute {
	a := goipp.Attribute{Name: attribute}
	for _, v := range values {
		a.Values.Add(goipp.TagKeyword, goipp.String(v))
	}
	return a
}
