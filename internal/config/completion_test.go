package config

import (
	"bytes"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"gossiprpc/internal/needs"
)

type completed struct {
	Port  int    `help:"A port: the node's [own]." default:"1"`
	Align bool   `help:"Align." default:"true" negatable:""`
	Inner string `help:"Not for people." hidden:""`
}

func ask(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errs bytes.Buffer
	code, done := Parse(&completed{}, "tool", "", args, &out, &errs)
	if !done {
		t.Fatalf("%v is not the end", args)
	}
	return code, out.String(), errs.String()
}

func TestCompletionScripts(t *testing.T) {
	for shell, want := range map[string][]string{
		"bash": {"--port", "--align", "--no-align", "version completion"},
		"zsh":  {`'--port=[A port, the node'\''s (own).]:value:_files'`, "'--no-align[Align.]'", "compdef _tool tool"},
		"fish": {`-l port -r -d 'A port: the node'\''s [own].'`, "-l no-align -d 'Align.'"},
	} {
		code, out, errs := ask(t, "completion", shell)
		if code != ExitOK || errs != "" {
			t.Errorf("%s: exit %d, %s", shell, code, errs)
		}
		for _, w := range want {
			if !strings.Contains(out, w) {
				t.Errorf("%s: no %s in\n%s", shell, w, out)
			}
		}
		if strings.Contains(out, "inner") {
			t.Errorf("%s: a hidden flag in\n%s", shell, out)
		}
	}
}

func TestNoSuchShell(t *testing.T) {
	for _, args := range [][]string{{"completion"}, {"completion", "tcsh"}, {"completion", "bash", "zsh"}} {
		if code, out, errs := ask(t, args...); code != ExitWrongUse || out != "" || !strings.Contains(errs, "want one shell, bash, zsh or fish") {
			t.Errorf("%v: exit %d, %q, %q", args, code, out, errs)
		}
	}
}

// commands is a program with subcommands.
type commands struct {
	Play struct {
		Speed int `help:"How fast."`
	} `cmd:"" help:"Play: one [or more]."`
	Hunt struct {
		Small  struct{} `cmd:"" help:"Short plans."`
		Replay struct {
			Loud bool `help:"Aloud."`
		} `cmd:"" help:"It's played again."`
	} `cmd:"" help:"Look for faults."`
	Own struct {
		Args []string `arg:"" optional:""`
	} `cmd:"" passthrough:"" help:"Reads its flags itself."`
	Inner struct{} `cmd:"" hidden:""`
}

// TestShellsComplete has real shells run the scripts and complete by them.
func TestShellsComplete(t *testing.T) {
	needs.Source(t)
	parser, err := kong.New(&commands{}, kong.Name("tool"))
	if err != nil {
		t.Fatal(err)
	}
	for shell, ask := range map[string]string{
		"bash": `COMP_WORDS=($1); [[ $1 == *" " ]] && COMP_WORDS+=(""); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
			_tool; printf '%s\n' "${COMPREPLY[@]}"`,
		"fish": `complete -C $argv[1] | string replace -r '\t.*' ''; true`,
	} {
		t.Run(shell, func(t *testing.T) {
			needs.Unix(t, shell) // its bash.exe only starts WSL
			path, err := exec.LookPath(shell)
			needs.Present(t, shell, err)
			script, err := Completion(parser.Model.Node, []string{shell})
			if err != nil {
				t.Fatal(err)
			}
			for typed, want := range map[string]string{
				"tool p":               "play",
				"tool play --":         "--help --speed",
				"tool hunt ":           "replay small",
				"tool hunt small --l":  "",
				"tool hunt replay --l": "--loud",
				"tool --he":            "--help",
				"tool own --":          "",
			} {
				args := []string{"-c", script + ask, typed}
				if shell == "bash" {
					args = []string{"--norc", "-c", script + ask, shell, typed}
				}
				cmd := exec.CommandContext(t.Context(), path, args...)
				cmd.Dir = t.TempDir() // without files that could complete a word
				out, err := cmd.CombinedOutput()
				got := strings.Fields(string(out))
				slices.Sort(got)
				if shell == "bash" && typed == "tool hunt " { // bash has flags and subcommands in one list
					got = slices.DeleteFunc(got, func(w string) bool { return w == "--help" })
				}
				if err != nil || strings.Join(got, " ") != want {
					t.Errorf("%s: %q, %v, want %s", typed, got, err, want)
				}
			}
		})
	}
}
