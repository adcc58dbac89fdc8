package settings

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"gossiprpc/harness/choice"
	"gossiprpc/harness/tasks/hint"
	"gossiprpc/internal/config"
)

// WriteRecipe writes BASE-how.txt, which says how to make the tables beside it again. It has the command line of
// this process, the program's version, and further lines.
func WriteRecipe(base string, lines ...string) error {
	command := filepath.Base(os.Args[0])
	for _, arg := range os.Args[1:] {
		command += " " + hint.Path(arg)
	}
	text := fmt.Sprintf("command: %s\nversion: %s\n%s\n", command, config.Version(), strings.Join(lines, "\n"))
	return os.WriteFile(base+"-how.txt", []byte(text), 0o644)
}

// Recipe returns the line of a recipe with all settings, also those from variables and defaults.
func (v Values) Recipe() string {
	return "settings, with defaults: " + strings.Join(v.Effective(), " ")
}

// Tuning returns the line of a recipe with all parameters of a detector, also those that have their defaults.
func Tuning(d choice.Detector) string {
	var all any = d.Protocol.Parameters()
	if d.Folder != nil {
		all = d.Folder.Parameters
	}
	return fmt.Sprintf("parameters of %s: %s", d.Base(), strings.TrimPrefix(fmt.Sprint(all), "map"))
}
