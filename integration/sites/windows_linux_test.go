package sites

import (
	"strings"
	"testing"

	"printq/integration/internal/wine"
)

// onWindows reports whether the test's agents are printq.exe under Wine. The name of the top-level test decides.
func onWindows(t *testing.T) bool { return strings.HasPrefix(t.Name(), "TestWindows") }

// TestWindowsAgent repeats tests of this package with the Windows agent.
func TestWindowsAgent(t *testing.T) {
	t.Parallel()
	wine.Need(t)
	for name, test := range map[string]func(*testing.T){
		"AgentsOwnList":                          TestAgentsOwnList,
		"CancelAtAPrinterThatIsOffAfterARestart": TestCancelAtAPrinterThatIsOffAfterARestart,
		"CancelWhileALineIsSilent":               TestCancelWhileALineIsSilent,
		"Clone":                                  TestClone,
		"ComputerMovesToAnotherSite":             TestComputerMovesToAnotherSite,
		"IPPAtSite":                              TestIPPAtSite,
		"LPDAtSite":                              TestLPDAtSite,
		"LostRecord":                             TestLostRecord,
		"PoolLeavesASiteThatHasGone":             TestPoolLeavesASiteThatHasGone,
		"RefusedCodes":                           TestRefusedCodes,
		"RemovedSite":                            TestRemovedSite,
		"StoppingAgentHearsACancel":              TestStoppingAgentHearsACancel,
		"TransferResumes":                        TestTransferResumes,
	} {
		t.Run(name, test)
	}
}
