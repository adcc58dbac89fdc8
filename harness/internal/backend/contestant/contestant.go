// Package contestant reads contestants: folders that let the harness run any program as a failure detector.
//
// A folder has the bash script start, which starts one member and prints its opinions. It may have a contestant.json.
// docs/ADD-A-PROTOCOL.md describes both. The folders beside this file come with the program.
package contestant

import (
	"bytes"
	"cmp"
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"gossiprpc/internal/textfile"
)

//go:embed corosync erlang redis
var shipped embed.FS

// The files that the harness reads.
const (
	Description = "contestant.json"
	Script      = "start"
)

// Contestant is the content of a folder. All fields of the description are optional.
type Contestant struct {
	Title      string            `json:"title"`      // default: the folder's name
	Image      string            `json:"image"`      // with bash; default: this project's
	Packages   []string          `json:"packages"`   // of Debian, for this project's image if Image cannot be had
	Version    string            `json:"version"`    // bash command that prints the system's version
	Parameters map[string]string `json:"parameters"` // with their values
	Timeout    string            `json:"timeout"`    // the parameter that says how long the system waits

	User         string   `json:"user"`         // name or number, with an optional group; default: the image's
	Capabilities []string `json:"capabilities"` // of Linux, beside those that each container has

	Files   map[string][]byte `json:"-"` // by their paths in the folder, with slashes
	LeftOut []string          `json:"-"` // the subfolders that cannot be copied, each with the reason
}

var (
	settings    = regexp.MustCompile(`(:[\w-]+=[^:]*)*$`)
	parameter   = regexp.MustCompile(`^[a-z][a-z0-9-]*$`)
	packageName = regexp.MustCompile(`^[a-z0-9][a-z0-9+.-]+$`)
	user        = regexp.MustCompile(`^(\w[\w.-]*(:\w[\w.-]*)?)?$`)
	capability  = regexp.MustCompile(`^[A-Za-z_]+$`)
)

// Shipped returns the names of the contestants that come with the program.
func Shipped() []string {
	files, _ := fs.Glob(shipped, "*") // the pattern is valid
	return files
}

// open splits a name such as redis:node-timeout=2s into its folder and its settings.
func open(name string) (folder fs.FS, base string, set []string) {
	at := settings.FindStringIndex(name)[0]
	base, set = name[:at], strings.Split(name[at:], ":")[1:]
	lower := strings.ToLower(base)
	if folder, err := fs.Sub(shipped, lower); err == nil && slices.Contains(Shipped(), lower) {
		return folder, base, set
	}
	return os.DirFS(base), base, set
}

// Is reports whether a name means a contestant: one that comes with the program, or a folder with a script or
// a description.
func Is(name string) bool {
	folder, _, _ := open(name)
	return name != "" && slices.ContainsFunc([]string{Script, Description}, func(file string) bool {
		_, err := fs.Stat(folder, file)
		return err == nil
	})
}

// Find reads a contestant. Values of parameters may follow its name, as in redis:node-timeout=2s.
func Find(name string) (*Contestant, error) {
	folder, base, set := open(name)
	c := &Contestant{Title: filepath.Base(base), Files: map[string][]byte{}}
	if err := cmp.Or(c.read(folder), c.describe()); err != nil {
		return nil, fmt.Errorf("contestant %s: %w", base, err)
	}
	for _, pair := range set {
		key, value, _ := strings.Cut(pair, "=")
		if err := c.set(strings.ToLower(key), value); err != nil {
			return nil, fmt.Errorf("contestant %s: %w", base, err)
		}
	}
	return c, nil
}

func (c *Contestant) describe() error {
	text, found := c.Files[Description]
	if !found {
		return nil
	}
	text = bytes.ToValidUTF8(textfile.Decode(text), []byte("\uFFFD")) // a title in another encoding does no harm
	if err := textfile.CheckJSON(text); err != nil {
		return fmt.Errorf("%s: %w", Description, err)
	}
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(c); err != nil {
		return fmt.Errorf("%s: %w; want texts for title, image, version, timeout and user, lists of packages and "+
			"capabilities, and parameters with texts as values", Description, err)
	}
	if !user.MatchString(c.User) {
		return fmt.Errorf("user %q: want a name or a number, such as root or 1000:1000", c.User)
	}
	for _, name := range c.Capabilities {
		if !capability.MatchString(name) {
			return fmt.Errorf("capability %q: want the name of a Linux capability, such as IPC_LOCK", name)
		}
	}
	for name := range c.Parameters {
		if !parameter.MatchString(name) {
			return fmt.Errorf("parameter %q: want small letters, digits and '-', such as node-timeout", name)
		}
	}
	for _, name := range c.Packages {
		if !packageName.MatchString(name) {
			return fmt.Errorf("package %q: want the name of a Debian package", name)
		}
	}
	if c.Timeout != "" && c.Patience() <= 0 {
		return fmt.Errorf("timeout %q: want the name of a parameter whose value is a duration, such as 15s", c.Timeout)
	}
	return nil
}

// set changes a parameter. One whose default is a duration takes only durations.
func (c *Contestant) set(name, value string) error {
	old, known := c.Parameters[name]
	if !known {
		return fmt.Errorf("unknown parameter %q, want one of [%s]", name, strings.Join(c.Names(), " "))
	}
	if duration(old) > 0 && duration(value) < time.Millisecond {
		return fmt.Errorf("%s=%s: want a duration of 1ms or more, such as %s", name, value, old)
	}
	c.Parameters[name] = value
	return nil
}

// duration returns 0 for a text that is no duration.
func duration(text string) time.Duration {
	d, _ := time.ParseDuration(text)
	return d
}

// Names returns the names of the parameters, in order.
func (c *Contestant) Names() []string { return slices.Sorted(maps.Keys(c.Parameters)) }

// Patience returns the value of the system's timeout, or 0 if the description names none.
func (c *Contestant) Patience() time.Duration { return duration(c.Parameters[c.Timeout]) }

// Environment returns the parameters as variables for the script: NODE_TIMEOUT=15s, and NODE_TIMEOUT_MS=15000.
func (c *Contestant) Environment() (pairs []string) {
	for _, name := range c.Names() {
		variable, value := strings.ToUpper(strings.ReplaceAll(name, "-", "_")), c.Parameters[name]
		pairs = append(pairs, variable+"="+value)
		if d := duration(value); d > 0 {
			pairs = append(pairs, fmt.Sprintf("%s_MS=%d", variable, d.Milliseconds()))
		}
	}
	return pairs
}

// String returns the title with all parameters, such as "Redis Cluster, node-timeout=15s".
func (c *Contestant) String() string {
	parts := []string{c.Title}
	for _, name := range c.Names() {
		parts = append(parts, name+"="+c.Parameters[name])
	}
	return strings.Join(parts, ", ")
}
