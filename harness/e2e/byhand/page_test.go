package byhand

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gossiprpc/internal/testfile"
)

// step is one instruction of the page: something to type or to expect.
type step struct {
	line     int    // in the page
	terminal string // "" for a directive
	kind     kind
	text     string
}

type kind string

const (
	shell     kind = "$" // typed at a shell's prompt
	program   kind = ">" // typed at a program
	control   kind = "^C"
	expect    kind = "expect" // expected output; "..." matches anything
	directive kind = "test"
)

// readPage returns the steps in a page. They are in blocks that begin with "```console
// TERMINAL...", and in comments of the form "<!-- test: ... -->". If a block names several
// terminals, its steps are repeated for each. The number of the first terminal is then replaced by
// the number of the current one.
func readPage(text string) ([]step, error) {
	var steps []step
	var terminals []string
	var block []step
	for i, line := range strings.Split(text, "\n") {
		fence, isFence := strings.CutPrefix(line, "```")
		comment, isComment := strings.CutPrefix(line, "<!-- test: ")
		switch {
		case isComment:
			steps = append(steps, step{i + 1, "", directive, strings.TrimSuffix(comment, " -->")})
		case isFence && terminals != nil:
			if fence != "" {
				return nil, fmt.Errorf("line %d: a block in a block", i+1)
			}
			steps = append(steps, forEach(terminals, block)...)
			terminals, block = nil, nil
		case isFence:
			if words := strings.Fields(fence); len(words) > 0 && words[0] == "console" {
				if terminals = words[1:]; len(terminals) == 0 {
					return nil, fmt.Errorf("line %d: which terminal?", i+1)
				}
			}
		case terminals != nil && strings.TrimSpace(line) != "":
			block = append(block, readLine(i+1, line))
		}
	}
	if terminals != nil {
		return nil, fmt.Errorf("the last block does not end")
	}
	return steps, nil
}

func readLine(number int, line string) step {
	s := step{line: number, kind: expect, text: line}
	for _, k := range []kind{shell, program} {
		if rest, ok := strings.CutPrefix(line, string(k)+" "); ok {
			s.kind, s.text = k, rest
		}
	}
	if line == string(control) || line == string(program) { // ">" alone is Enter
		s.kind, s.text = kind(line), ""
	}
	return s
}

// forEach repeats a block. The kinds of step are done in step on all terminals,
// so that those who are to press Ctrl-C together do.
func forEach(terminals []string, block []step) []step {
	var steps []step
	first := strings.TrimLeft(terminals[0], letters)
	for _, s := range block {
		for _, t := range terminals {
			s.terminal = t
			each := s
			if n := strings.TrimLeft(t, letters); len(terminals) > 1 && first != "" {
				each.text = strings.ReplaceAll(s.text, "node_"+first, "node_"+n)
			}
			steps = append(steps, each)
		}
	}
	return steps
}

const letters = "abcdefghijklmnopqrstuvwxyz-"

func TestReadPage(t *testing.T) {
	steps, err := readPage("text\n```sh\nnot this\n```\n<!-- test: joined a b -->\n" +
		"```console t3 t4\n$ run node_3\n> in\n\n^C\nout ...\n```\n")
	if err != nil {
		t.Fatal(err)
	}
	want := []step{
		{5, "", directive, "joined a b"},
		{7, "t3", shell, "run node_3"},
		{7, "t4", shell, "run node_4"},
		{8, "t3", program, "in"},
		{8, "t4", program, "in"},
		{10, "t3", control, ""},
		{10, "t4", control, ""},
		{11, "t3", expect, "out ..."},
		{11, "t4", expect, "out ..."},
	}
	if !slices.Equal(steps, want) {
		t.Errorf("got %v\nwant %v", steps, want)
	}
	for _, bad := range []string{"```console\n```", "```console t\n$ x\n", "```console t\n```sh\n"} {
		if _, err := readPage(bad); err == nil {
			t.Errorf("%q: no error", bad)
		}
	}
}

const (
	pageFile = "../../../docs/BY-HAND.md"
	// sessionsFile has the whole sessions of which the page shows only the main commands.
	sessionsFile = "testdata/sessions.txt"
)

func read(t *testing.T, file string) string {
	t.Helper()
	return strings.ReplaceAll(testfile.Text(t, file), "\r\n", "\n")
}

func stepsOf(t *testing.T, file string) []step {
	t.Helper()
	steps, err := readPage(read(t, file))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return steps
}

// TestSessionsHaveThePagesCommands checks that the commands which the page shows without a terminal are typed too.
func TestSessionsHaveThePagesCommands(t *testing.T) {
	steps := stepsOf(t, sessionsFile)
	blocks := regexp.MustCompile("(?s)```sh\n(.*?)\n```").FindAllStringSubmatch(read(t, pageFile), -1)
	if len(blocks) == 0 {
		t.Fatal("the page has no block of the kind sh")
	}
	for _, block := range blocks {
		for line := range strings.SplitSeq(block[1], "\n") {
			if !slices.ContainsFunc(steps, func(s step) bool { return s.kind == shell && s.text == line }) {
				t.Errorf("%s lacks %q", sessionsFile, line)
			}
		}
	}
}

// TestAdviceForTheAutoCluster checks each page that tells users how to attach to that cluster, or how to scale it.
func TestAdviceForTheAutoCluster(t *testing.T) {
	pages, err := filepath.Glob("../../../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	scales := regexp.MustCompile(`(?m)^.*auto\.yml up .*--scale.*$`)
	for _, file := range append(pages, "../../../README.md", "../../../docker-compose.auto.yml") {
		text := read(t, file)
		if _, after, found := strings.Cut(text, "docker attach monitor-node"); found && !strings.Contains(after, "press Enter") {
			t.Errorf("%s does not say that docker attach shows nothing until Enter", file)
		}
		commands := scales.FindAllString(text, -1)
		for _, command := range commands {
			if !strings.Contains(command, "PROTOCOL=") && !strings.Contains(command, "--no-recreate") {
				t.Errorf("%s: this command resets the protocol: %s", file, command)
			}
		}
		if commands != nil && !strings.Contains(text, "--no-recreate") {
			t.Errorf("%s does not say how to add nodes and keep the protocol", file)
		}
	}
}

// TestPageIsWhole checks that every command of the original's README is typed, under its new name.
func TestPageIsWhole(t *testing.T) {
	text := read(t, pageFile) + read(t, sessionsFile)
	for _, want := range []string{
		"docker build -t gossip .", "docker compose up -d --scale node=8", "docker compose down",
		"docker exec -u root -it monitor-node /bin/bash", "monitor --config config_files/monitor.json",
		"docker exec -it provider-node /bin/bash", "provider --config config_files/provider.json --version random",
		"docker exec -u root -it gossiprpc_node_3 /bin/bash", "docker network create --driver bridge gossip-network",
		"--name monitor-node --network gossip-network gossip", "monitor --config ./config/monitor.json",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("BY-HAND.md lacks %q", want)
		}
	}
}
