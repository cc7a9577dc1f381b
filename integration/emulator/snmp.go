package emulator

import (
	"net"
	"slices"
	"time"

	"github.com/gosnmp/gosnmp"
)

// StartSNMP answers SNMP GetRequests at a UDP address, such as 127.0.0.1:0, until Close. It returns the address. The agent knows
// sysDescr (Options.ID), the uptime, and Options.DeviceID. It is silent while the power is off.
func (p *JetDirect) StartSNMP(addr string) (string, error) {
	conn, err := net.ListenPacket("udp", addr)
	if err != nil {
		return "", err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		conn.Close()
		return "", net.ErrClosed
	}
	p.agents = append(p.agents, conn)
	p.serving.Go(func() {
		for buffer := make([]byte, 1500); ; {
			n, from, err := conn.ReadFrom(buffer)
			if err != nil {
				return
			}
			if response := p.SNMPResponse(buffer[:n]); response != nil {
				conn.WriteTo(response, from)
			}
		}
	})
	return conn.LocalAddr().String(), nil
}

// SNMPResponse returns the answer to an SNMP packet, or nil.
func (p *JetDirect) SNMPResponse(request []byte) []byte {
	packet, err := new(gosnmp.GoSNMP).SnmpDecodePacket(request)
	p.mu.Lock()
	defer p.mu.Unlock()
	if err != nil || p.off || p.hung {
		return nil
	}
	found := slices.Clone(packet.Variables)
	for i := range found {
		found[i].Type, found[i].Value = p.snmpObject(found[i].Name)
		if packet.Error == gosnmp.NoError && (packet.PDUType != gosnmp.GetRequest || found[i].Value == nil && packet.Version == gosnmp.Version1) {
			packet.Error, packet.ErrorIndex = gosnmp.NoSuchName, uint8(i+1)
		}
	}
	if packet.PDUType = gosnmp.GetResponse; packet.Error == gosnmp.NoError {
		packet.Variables = found
	}
	response, _ := packet.MarshalMsg()
	return response
}

// snmpObject returns the type and the value of an object. mu must be held.
func (p *JetDirect) snmpObject(oid string) (gosnmp.Asn1BER, any) {
	switch {
	case oid == ".1.3.6.1.2.1.1.1.0": // sysDescr
		return gosnmp.OctetString, p.options.ID
	case oid == ".1.3.6.1.2.1.1.3.0", oid == ".1.3.6.1.2.1.25.1.1.0": // sysUpTime, hrSystemUptime
		return gosnmp.TimeTicks, uint32(time.Since(p.started) / (10 * time.Millisecond))
	case oid == ".1.3.6.1.4.1.2699.1.2.1.2.1.1.3.1" && p.options.DeviceID != "": // ppmPrinterIEEE1284DeviceId
		return gosnmp.OctetString, p.options.DeviceID
	case oid == ".1.3.6.1.4.1.2435.3.3.9.1.6.1.0" && p.options.Thermal.Language == "QL" && !p.options.NoStatus:
		return gosnmp.OctetString, p.thermal.reader.(*qlReader).status(qlAnswer)
	}
	return gosnmp.NoSuchObject, nil
}

// RestartAgent makes the uptime begin again. Unlike PowerOff, it leaves connections open, as a real power cut does.
func (p *JetDirect) RestartAgent() { p.change(func() { p.started = time.Now() }) }
