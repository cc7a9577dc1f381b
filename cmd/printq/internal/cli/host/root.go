package host

import (
	"log/slog"

	"printq/cmd/printq/internal/account"
	"printq/cmd/printq/internal/cli"
)

// borrowData warns if root runs a server in another user's data directory, and returns the function that hands the new files
// over at the end. The server stays root's, since it may need that for its ports, devices and secrets.
func borrowData(logger *slog.Logger, dir string) (giveBack func()) {
	owner, ok := account.OwnerOf(dir)
	if !ok {
		return func() {}
	}
	logger.Warn("root runs this in another user's data directory: run it as that user, who gets the new files only at a clean stop",
		"data", dir, "user", owner.Name())
	return func() {
		if err := cli.HandOverData(dir); err != nil {
			logger.Warn("the owner of the data directory may be unable to read it: use chown -R", "error", err)
		}
	}
}
