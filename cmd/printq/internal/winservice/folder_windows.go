package winservice

import (
	"crypto/sha1"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf16"
	"unsafe"

	"golang.org/x/sys/windows"
)

// An Access says who may use a folder, besides SYSTEM and the administrators. It is a security descriptor in SDDL,
// where {service} and {user} stand for the service and for the user of this process.
type Access string

// The kinds of access. The mask 0x1301bf is what File Explorer calls Modify.
const (
	ServiceReads  Access = "O:BA" + protected + "(A;OICI;FRFX;;;{service})"
	ServiceWrites Access = "O:BA" + protected + serviceModifies
	UserWrites    Access = "O:{user}" + protected + serviceModifies + "(A;OICI;FA;;;{user})"

	protected       = "D:P(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)" // inherits nothing from the parent
	serviceModifies = "(A;OICI;0x1301bf;;;{service})"
)

// Protect creates a folder with the given access, or gives that access to an existing folder.
// Any user can create folders and files in %ProgramData%, so an existing folder and its entries must pass CheckOwner.
func (s *Service) Protect(dir string, access Access) error {
	sd, err := s.descriptor(access)
	if err != nil {
		return err
	}
	name, err := windows.UTF16PtrFromString(dir)
	if err != nil {
		return err
	}
	attributes := windows.SecurityAttributes{Length: uint32(unsafe.Sizeof(windows.SecurityAttributes{})), SecurityDescriptor: sd}
	if err := windows.CreateDirectory(name, &attributes); err != nil && !errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("create %s: %w", dir, err)
	}
	if err := s.checkFolder(dir); err != nil {
		return err
	}
	owner, _, _ := sd.Owner() // each Access has both
	list, _, _ := sd.DACL()
	var parts windows.SECURITY_INFORMATION = windows.DACL_SECURITY_INFORMATION | windows.PROTECTED_DACL_SECURITY_INFORMATION
	if access != UserWrites { // owners can always change the list, but only administrators can always change the owner
		parts |= windows.OWNER_SECURITY_INFORMATION
	}
	if err := windows.SetNamedSecurityInfo(dir, windows.SE_FILE_OBJECT, parts, owner, nil, list, nil); err != nil {
		return fmt.Errorf("restrict access to %s: %w", dir, err)
	}
	return s.checkFolder(dir) // others could write until now
}

func (s *Service) descriptor(access Access) (*windows.SECURITY_DESCRIPTOR, error) {
	user, err := userSID()
	if err != nil {
		return nil, err
	}
	return windows.SecurityDescriptorFromString(strings.NewReplacer("{service}", serviceSID(s.Name), "{user}", user).Replace(string(access)))
}

func (s *Service) checkFolder(dir string) error {
	if err := s.CheckOwner(dir); err != nil {
		return err
	}
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if err := s.CheckOwner(filepath.Join(dir, e.Name())); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return err
}

// CheckOwner refuses a link, and a path whose owner is not Windows, the administrators, the service or this user.
func (s *Service) CheckOwner(path string) error {
	name, err := windows.UTF16PtrFromString(path)
	if err != nil {
		return err
	}
	if attributes, err := windows.GetFileAttributes(name); err == nil && attributes&windows.FILE_ATTRIBUTE_REPARSE_POINT != 0 {
		return fmt.Errorf("%s is a link, so the key would not be safe there", path)
	}
	sd, err := windows.GetNamedSecurityInfo(path, windows.SE_FILE_OBJECT, windows.OWNER_SECURITY_INFORMATION)
	if err != nil {
		return fmt.Errorf("read the owner of %s: %w", path, err)
	}
	user, err := userSID()
	if err != nil {
		return err
	}
	const system, administrators = "S-1-5-18", "S-1-5-32-544"
	trusted := []string{system, administrators, serviceSID("TrustedInstaller"), serviceSID(s.Name), user}
	if sd != nil {
		if owner, _, _ := sd.Owner(); owner != nil && slices.Contains(trusted, owner.String()) {
			return nil
		}
	}
	return fmt.Errorf("%s belongs to another user or is not on NTFS, so the key would not be safe there", path)
}

func userSID() (string, error) {
	user, err := windows.GetCurrentProcessToken().GetTokenUser()
	if err != nil {
		return "", fmt.Errorf("identify the current user: %w", err)
	}
	return user.User.Sid.String(), nil
}

// serviceSID returns the SID of NT SERVICE\name, as sc.exe showsid does. A lookup would fail until the service exists.
func serviceSID(name string) string {
	hash := sha1.New()
	_ = binary.Write(hash, binary.LittleEndian, utf16.Encode([]rune(strings.ToUpper(name))))
	sid := "S-1-5-80"
	for part := range slices.Chunk(hash.Sum(nil), 4) {
		sid += fmt.Sprint("-", binary.LittleEndian.Uint32(part))
	}
	return sid
}
