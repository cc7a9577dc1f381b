package winport

import (
	"errors"
	"fmt"

	"golang.org/x/sys/windows"
)

// This file is experimental. It follows Microsoft's documentation, but has never run with a printer.

var (
	// GUID_DEVINTERFACE_USBPRINT, which usbprint.sys registers for each printer.
	usbPrint = windows.GUID{Data1: 0x28d78fad, Data2: 0x5a12, Data3: 0x11d1, Data4: [8]byte{0xae, 0x5b, 0x00, 0x00, 0xf8, 0x03, 0xa8, 0xc2}}
	// DEVPKEY_Device_Parent and DEVPKEY_Device_BusReportedDeviceDesc, from devpkey.h.
	parentKey = windows.DEVPROPKEY{PID: 8, FmtID: windows.DEVPROPGUID{
		Data1: 0x4340a6c5, Data2: 0x93fa, Data3: 0x4706, Data4: [8]byte{0x97, 0x2c, 0x7b, 0x64, 0x80, 0x08, 0xa5, 0xa7},
	}}
	productKey = windows.DEVPROPKEY{PID: 4, FmtID: windows.DEVPROPGUID{
		Data1: 0x540b947e, Data2: 0x8b40, Data3: 0x45bc, Data4: [8]byte{0xa8, 0xa2, 0x6a, 0x0b, 0x89, 0x4c, 0xbd, 0xa2},
	}}
)

func openUSB(name string) (*handle, error) {
	all, err := usbPrinters()
	if err != nil {
		return nil, fmt.Errorf("list the USB printers: %w", err)
	}
	p, err := findUSB(all, name)
	if err != nil {
		return nil, err
	}
	return openHandle(p.path)
}

// usbPrinters returns the printers that are plugged in. It opens none of them.
func usbPrinters() (all []usbPrinter, err error) {
	devices, err := windows.SetupDiGetClassDevsEx(&usbPrint, "", 0, windows.DIGCF_PRESENT|windows.DIGCF_DEVICEINTERFACE, 0, "")
	if err != nil {
		return nil, err
	}
	defer devices.Close()
	for i := 0; ; i++ {
		device, err := devices.EnumDeviceInfo(i)
		if errors.Is(err, windows.ERROR_NO_MORE_ITEMS) {
			return all, nil
		} else if err != nil {
			return nil, err
		}
		id, err := devices.DeviceInstanceID(device)
		if err != nil {
			return nil, err
		}
		paths, err := windows.CM_Get_Device_Interface_List(id, &usbPrint, windows.CM_GET_DEVICE_INTERFACE_LIST_PRESENT)
		if err != nil && !errors.Is(err, windows.ERROR_NO_SUCH_DEVICE_INTERFACE) {
			return nil, err
		} else if len(paths) == 0 {
			continue
		}
		all = append(all, usbPrinter{
			path: paths[0], id: id,
			parentID: optional(windows.SetupDiGetDeviceProperty(devices, device, &parentKey)),
			product:  optional(windows.SetupDiGetDeviceProperty(devices, device, &productKey)),
			location: optional(devices.DeviceRegistryProperty(device, windows.SPDRP_LOCATION_PATHS)),
		})
	}
}

// optional returns the first string of a property, or "" if the device lacks it.
func optional(property any, _ error) string {
	if list, _ := property.([]string); len(list) > 0 {
		return list[0]
	}
	text, _ := property.(string)
	return text
}
