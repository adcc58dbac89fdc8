package program

import (
	"io"

	"gossiprpc/harness/internal/commands"
)

// settingsTable is for mage settings. The commands of gossiprpc list their own settings.
type settingsTable struct{}

// Run prints the settings of all mage targets.
func (settingsTable) Run(out io.Writer) error { return commands.Settings(out) }
