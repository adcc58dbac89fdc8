package settings

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/internal/detectors"
	"gossiprpc/harness/internal/support/commandhint"
	"gossiprpc/harness/internal/support/targets"
	"gossiprpc/internal/buildinfo"
)

// WriteRecipe writes BASE-how.txt, which says how to make the tables beside it again. It has the command line of
// this process, the program's version, and further lines.
func WriteRecipe(base string, lines ...string) error {
	var words []string
	for _, word := range os.Args[1:] {
		words = append(words, commandhint.Path(word))
	}
	arguments := strings.Join(words, " ")
	command := commandhint.Command(arguments, arguments)
	if command == commandhint.Path(os.Args[0])+" "+arguments { // the file is for other machines too
		command = commandhint.Path(filepath.Base(os.Args[0])) + " " + arguments
	}
	text := fmt.Sprintf("command: %s\nversion: %s\n%s\n", command, buildinfo.Version(), strings.Join(lines, "\n"))
	return os.WriteFile(base+"-how.txt", []byte(text), 0o644)
}

// Recipe returns the line of a recipe with some settings, by the names of their variables, as flags.
func (v Values) Recipe(values map[string]string) string {
	words := []string{"settings, with defaults:"}
	for name := range strings.FieldsSeq(v.target.Flags) {
		if values[name] != "" {
			words = append(words, commandhint.Path("--"+settingNamed(name).flag+"="+values[name]))
		}
	}
	return strings.Join(words, " ")
}

// Effective returns the values that give these settings again, together with the script, by the names of their
// variables. They include the defaults.
func (v Values) Effective() map[string]string {
	// FRESHNESS, DETECTOR and AGREE get no usual default: it would override the script, or a suffix such as +phi.
	effective := map[string]string{
		"PROTOCOL": v.Choice.Base(), "NODES": strconv.Itoa(v.Nodes), "BACKEND": v.Backend, "MIX": v.Mix,
		"FRESHNESS": "", "DETECTOR": "", "AGREE": v.target.ownDefault("AGREE"),
	}
	if v.script.text != nil && v.cluster == nil {
		effective["PROTOCOL"], effective["NODES"] = "", ""
	} else if v.target.Detectors == targets.ByArguments && v.Backend != "sim" { // real time has other defaults
		effective["REPEAT"], effective["CALM"] = "", ""
	}
	values, unused := map[string]string{}, v.Unused()
	for name := range strings.FieldsSeq(v.target.Flags) {
		s, e := settingNamed(name), v.typed[name]
		value, ok := effective[name]
		if !ok || e.as != "" {
			value = cmp.Or(e.text, v.target.defaultOf(s))
		}
		if partOfOther := v.Given(name) && variableOf(e.as) != name; value != "" && !partOfOther && unused[name] == "" {
			values[name] = value
		}
	}
	return values
}

// Tuning returns the line of a recipe with all parameters of a detector, also those that have their defaults.
func Tuning(d detectors.Detector) string {
	var all any = catalog.Values(d.Protocol)
	if d.Folder != nil {
		all = d.Folder.Parameters
	}
	return fmt.Sprintf("parameters of %s: %s", d.Base(), strings.TrimPrefix(fmt.Sprint(all), "map"))
}
