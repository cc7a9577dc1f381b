package main

import "github.com/spf13/cobra"

// explainDoubleClick sets what cobra shows if File Explorer has started the program, and keeps that window open.
// With arguments, as from a shortcut in the Startup folder, the command runs instead.
func explainDoubleClick(args []string) {
	if len(args) > 0 {
		cobra.MousetrapHelpText = ""
		return
	}
	cobra.MousetrapDisplayDuration = 0
	cobra.MousetrapHelpText = `printq is a command-line program. To connect this computer's printers to a cluster:

1. Extract the zip file, if you have not done so.
2. Right-click Command Prompt or PowerShell in the Start menu, and choose "Run as administrator".
3. Change to the folder that contains printq.exe, and run this command with your site's code:

     .\printq.exe site join CODE

To upgrade an installed agent, leave out the code.

`
}
