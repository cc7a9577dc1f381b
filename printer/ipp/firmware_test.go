package ipp

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math/big"
	"testing"

	"github.com/OpenPrinting/goipp"

	"printq/printer/device"
)

func TestPAPPLConfirmsNothing(t *testing.T) {
	for _, sign := range []goipp.Attribute{
		keywords("printer-firmware-name", "LPrint", "PAPPL", "libcups"), keywords("printer-firmware-name", "Zebra Printer"),
		keywords("smi55357-driver", "ZTC ZT411-203dpi ZPL"),
	} {
		confirmsNothing(t, sign)
	}
}

func confirmsNothing(t *testing.T, sign goipp.Attribute) {
	f := newFake(t)
	f.extra = goipp.Attributes{sign}
	p, j := f.start().printer(""), aJob()
	remote := remoteJob(j, created(t, p, j))
	remote.Progress = func(s device.Sent) {
		if s.Out > 0 {
			t.Errorf("%d pages are reported as printed", s.Out)
		}
	}
	if o := followed(t, p, remote); o.End != device.Completed || !o.Known || !o.PassedOn {
		t.Errorf("%+v", o)
	}
}

func TestBusyWithAnEmptyTray(t *testing.T) {
	f := newFake(t)
	f.media, f.refuses, f.extra = true, true, goipp.Attributes{integer("printer-state", printerProcessing)}
	_, err := f.start().printer("").Ready(t.Context(), aJob())
	if trouble, ok := errors.AsType[*device.Trouble](err); !ok || trouble.Reason != connecting {
		t.Errorf("got %v, want a busy printer", err)
	}
}

// The godebug line in go.mod makes this work.
func TestNegativeSerialNumber(t *testing.T) {
	public, key, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{SerialNumber: new(big.Int).SetBytes([]byte("serial"))}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	if err != nil {
		t.Fatal(err)
	}
	der[bytes.Index(der, []byte("serial"))] |= 0x80 // Go does not create such certificates
	f := newFake(t)
	f.Listener = tls.NewListener(f.Listener, &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}})
	f.start().URL = "https://" + f.Listener.Addr().String()
	info, _ := x509.MarshalPKIXPublicKey(public)
	opened(t, f.printer(fmt.Sprintf("?pin=%x", sha256.Sum256(info))))
	if _, err := f.printer("").Open(t.Context(), device.Opening{}); !isUntrusted(err) {
		t.Errorf("without the pin: %v", err)
	}
}
