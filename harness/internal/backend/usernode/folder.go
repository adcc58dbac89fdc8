package usernode

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"gossiprpc/internal/shell"
	"gossiprpc/internal/textfile"
)

// CommandFile is the name of the file that says how to start the program in its folder.
const CommandFile = "command"

// usual are the programs that start without a [CommandFile].
var usual = []struct{ program, interpreter string }{{"node.py", "python3"}, {"node.rb", "ruby"}}

const flags = " --name {name} --seed {seed} --monitor {monitor} --provider {provider}" +
	" --heartbeat {heartbeat} --gossip {gossip} --fail {fail}"

// InFolder returns the command that starts the program in a folder, with the folder as its working directory.
// It is in the file "command". Without that file, it starts node.py or node.rb with the usual flags.
func InFolder(folder string) (string, error) {
	f, err := os.OpenInRoot(folder, CommandFile)
	if err == nil {
		defer f.Close()
		text, err := io.ReadAll(io.LimitReader(f, 64<<10))
		command := strings.TrimSpace(string(textfile.Decode(text))) // the file may come from Windows
		if err == nil && command == "" {
			err = errors.New("it is empty")
		}
		if err != nil {
			return "", fmt.Errorf("file %s: %w", CommandFile, err)
		}
		return command, nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	for _, u := range usual {
		if _, err := os.Stat(filepath.Join(folder, u.program)); err == nil {
			return u.interpreter + " " + u.program + flags, nil
		}
	}
	return "", fmt.Errorf("nothing says how to start the program, want a file %s, node.py or node.rb", CommandFile)
}

// Find returns the command that starts a program, from any working directory. argument is the program's
// folder or its file, or else a command itself.
func Find(argument string) (string, error) {
	info, err := os.Stat(argument)
	if err != nil {
		if !strings.Contains(argument, "{") {
			return "", fmt.Errorf("%q is neither a folder nor a command for a node, want {port} in the command", argument)
		}
		return argument, nil // most commands are not the name of a file
	}
	folder, find := argument, InFolder
	if !info.IsDir() {
		folder, find = filepath.Dir(argument), forFile
	}
	command, err := find(argument)
	if err != nil {
		return "", fmt.Errorf("%s: %w", argument, err)
	}
	folder, err = filepath.Abs(folder)
	if err != nil {
		return "", err
	}
	return "cd " + Quote(folder) + " && " + command, nil
}

// forFile returns the command that starts a program in its folder: the folder's own, if that names the program.
func forFile(path string) (string, error) {
	name := filepath.Base(path)
	command, err := InFolder(filepath.Dir(path))
	named := func(word string) bool { return filepath.Base(strings.Trim(word, `"'`)) == name }
	if name == CommandFile || slices.ContainsFunc(strings.Fields(command), named) {
		return command, err
	}
	for _, u := range usual {
		if strings.EqualFold(filepath.Ext(name), filepath.Ext(u.program)) {
			return u.interpreter + " " + Quote("./"+name) + flags, nil
		}
	}
	return "", fmt.Errorf("want a program in Python or Ruby, or a file %s beside it that starts it", CommandFile)
}

// Quote returns a text as one word for the shell.
func Quote(text string) string { return shell.Quote(text) }
