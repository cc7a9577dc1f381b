package host

import (
	"log/slog"

	"printq/cmd/printq/internal/system"
)

// warnOfRoot warns if root runs a server in another user's data directory. The server stays root's, since it may need that
// for its ports, devices and secrets.
func warnOfRoot(logger *slog.Logger, dir string) {
	if owner, ok := system.OwnerOf(dir); ok {
		logger.Warn("root runs this in another user's data directory: that user cannot read the new files until they get them with chown -R",
			"data", dir, "user", owner.Name())
	}
}
