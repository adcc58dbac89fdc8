package config

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"unicode"

	"github.com/alecthomas/kong"
)

// tidyVariables removes the quotes around the variables of flags, which "docker run --env-file"
// keeps, and unsets empty ones. Compose sets an empty variable for one that its user has not set,
// and kong would read the empty text as the flag's value.
func tidyVariables(flags []*kong.Flag) error {
	for _, flag := range flags {
		for _, env := range flag.Tag.Envs {
			value := strings.TrimSpace(os.Getenv(env))
			if n := len(value); n > 1 && value[0] == value[n-1] && (value[0] == '"' || value[0] == '\'') &&
				strings.Count(value, value[:1]) == 2 { // a shell command may have quotes around its first and last words
				value = value[1 : n-1]
			}
			var err error
			if value == "" {
				err = os.Unsetenv(env)
			} else {
				err = os.Setenv(env, value)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", env, err)
			}
		}
	}
	return nil
}

// joinNegative joins each flag with a value that begins like a negative number. Kong would take
// the -1s in "--heartbeat -1s" for a flag.
func joinNegative(args []string, flags []*kong.Flag) []string {
	var joined []string
	for i, arg := range args {
		if i > 0 && takesNext(args[i-1], flags) && negative(arg) {
			joined[len(joined)-1] += "=" + arg
		} else {
			joined = append(joined, arg)
		}
	}
	return joined
}

func negative(arg string) bool {
	return len(arg) > 1 && arg[0] == '-' && (arg[1] == '.' || arg[1] >= '0' && arg[1] <= '9')
}

// takesNext reports whether the value of the flag arg is the next argument.
func takesNext(arg string, flags []*kong.Flag) bool {
	return slices.ContainsFunc(flags, func(f *kong.Flag) bool { return arg == "--"+f.Name && !f.IsBool() })
}

// Explain returns a clearer error in place of kong's about unknown flags, for the first argument that
// resembles one of flags: -port, --Port, port, or –port with the dash of a word processor. It also explains
// a list with spaces in place of commas. Any other error is returned as it is.
func Explain(err error, args []string, flags []*kong.Flag) error {
	var known, names []string
	for _, f := range flags {
		known = append(known, longNames(f)...)
		if f.Short != 0 {
			known = append(known, "-"+string(f.Short))
		}
	}
	for _, long := range known {
		names = append(names, fieldName(strings.TrimLeft(long, "-")))
	}
	for i := 0; i < len(args); i++ {
		arg, _, _ := strings.Cut(args[i], "=")
		name := strings.TrimLeftFunc(arg, func(r rune) bool { return r == '/' || unicode.Is(unicode.Dash, r) })
		switch {
		case takesNext(args[i], flags):
			i++
		case slices.Contains(known, arg), len(name) < 2:
		case (name == arg || arg[0] == '/') && !strings.HasPrefix(err.Error(), "unexpected argument "+arg):
			// This is a command or a path.
		default:
			if near := Nearest(name, names); near != "" {
				return fmt.Errorf("unknown flag %s, did you mean --%s?", arg, strings.ReplaceAll(near, "_", "-"))
			}
		}
	}
	return explainList(err, args, flags)
}

// explainList adds advice to kong's error about an argument that follows the value of a list flag.
func explainList(err error, args []string, flags []*kong.Flag) error {
	for i, arg := range args {
		name, _, _ := strings.Cut(arg, "=")
		next := i + 1
		if takesNext(arg, flags) {
			next++
		}
		if next < len(args) && strings.HasPrefix(err.Error(), "unexpected argument "+args[next]) &&
			slices.ContainsFunc(flags, func(f *kong.Flag) bool { return name == "--"+f.Name && takesList(f.Value) }) {
			return fmt.Errorf("%w: want commas and no spaces between the values of %s", err, name)
		}
	}
	return err
}
