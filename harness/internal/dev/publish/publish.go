// Package publish puts the module under an address from which the go command can fetch it.
//
// The module is called gossiprpc, so other modules import it with a replace directive. The go
// command downloads only modules whose path begins with the address of a repository.
package publish

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/module"

	"gossiprpc/harness/internal/commands/settings"
	"gossiprpc/harness/internal/support/tools"
	"gossiprpc/internal/buildinfo"
)

// Branch is the name of the branch that [Module] writes.
const Branch = "published"

// Module commits a copy of the repository's last commit to [Branch]. There the module and all its
// import paths have the given address. Later calls add a commit to the branch, so that it can be
// pushed without force. The working tree and the current branch stay as they are.
func Module(ctx context.Context, out io.Writer, dir, address string) (err error) {
	if err := checkAddress(address); err != nil {
		return settings.WrongUse{Err: err}
	}
	p := publisher{ctx, dir}
	if changed, err := p.git("status", "--porcelain"); err != nil {
		return err
	} else if changed != "" {
		first, _, more := strings.Cut(changed, "\n")
		return settings.Wrongf("commit or remove these changes first: %s%s", strings.TrimSpace(first),
			map[bool]string{true: " ..."}[more])
	}
	old, err := p.run(dir, "go", "list", "-m")
	if err != nil {
		return err
	}
	if old == address {
		return settings.Wrongf("the module already has the address %s on this branch", address)
	}
	work, err := os.MkdirTemp("", "gossip-publish-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	tree := filepath.Join(work, "tree")
	if _, err := p.git("worktree", "add", "--quiet", "--detach", tree, "HEAD"); err != nil {
		return err
	}
	defer func() {
		p.ctx = context.WithoutCancel(ctx)
		_, errRemove := p.git("worktree", "remove", "--force", tree)
		err = errors.Join(err, errRemove)
	}()
	fmt.Fprintf(out, "giving the module %s the address %s\n", old, address)
	if err := p.rename(tree, old, address); err != nil {
		return err
	}
	fmt.Fprintln(out, "building it under its new address (a minute or two)")
	if _, err := p.run(tree, "go", "build", "./..."); err != nil {
		return err
	}
	commit, err := p.commit(tree, address)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, `
Branch %s has the module %s (commit %.12s). Push it with its version as the tag:

    git push https://%[2]s %[1]s:main %[1]s:refs/tags/v%[4]s

Then everybody can install the program:

    go install %[2]s/harness/gossiprpc@latest
`, Branch, address, commit, buildinfo.Release)
	return nil
}

// publisher runs commands in a repository.
type publisher struct {
	ctx context.Context
	dir string
}

func (p publisher) git(args ...string) (string, error) { return p.run(p.dir, "git", args...) }

func (p publisher) run(dir, name string, args ...string) (string, error) {
	return tools.OutputIn(p.ctx, dir, []string{"GOWORK=off"}, name, args...) // a workspace has other modules too
}

// rename renames the module in all files of the working tree.
func (p publisher) rename(tree, from, to string) error {
	listed, err := p.run(tree, "git", "ls-files", "-z")
	if err != nil {
		return err
	}
	names := strings.Split(strings.Trim(listed, "\x00"), "\x00")
	var folders []string
	for _, name := range names {
		top, _, below := strings.Cut(name, "/")
		if below && strings.HasSuffix(name, ".go") && !slices.Contains(folders, top) {
			folders = append(folders, top)
		}
	}
	return newModulePathRewriter(from, to, folders).files(tree, names)
}

// commit commits the working tree on top of the branch and of HEAD, and returns the commit.
func (p publisher) commit(tree, address string) (string, error) {
	if _, err := p.run(tree, "git", "add", "--all"); err != nil {
		return "", err
	}
	content, err := p.run(tree, "git", "write-tree")
	if err != nil {
		return "", err
	}
	args := []string{"commit-tree", content, "-m", "Module address " + address}
	if last, err := p.git("rev-parse", "--verify", "--quiet", "refs/heads/"+Branch); err == nil {
		if same, err := p.git("rev-parse", last+"^{tree}"); err != nil || same == content {
			return last, err
		}
		args = append(args, "-p", last)
	}
	commit, err := p.git(append(args, "-p", "HEAD")...)
	if err != nil {
		return "", err
	}
	_, err = p.git("branch", "--force", Branch, commit)
	return commit, err
}

// checkAddress returns an error if the go command cannot fetch a module from the address.
func checkAddress(address string) error {
	err := wrong(address)
	if err == nil {
		return nil
	}
	hint := "want the address of a repository without https://, such as github.com/you/gossiprpc"
	if meant := corrected(address); wrong(meant) == nil {
		hint = "did you mean " + meant + "?"
	}
	return fmt.Errorf("address %q: %w; %s", address, err, hint)
}

func wrong(address string) error {
	if address == "" {
		return fmt.Errorf("it is empty")
	}
	if scheme, _, found := strings.Cut(address, "://"); found {
		return fmt.Errorf("it begins with %s://", scheme)
	}
	if err := module.CheckPath(address); err != nil {
		// The error repeats the address.
		return fmt.Errorf("%s", strings.TrimPrefix(err.Error(), fmt.Sprintf("malformed module path %q: ", address)))
	}
	if _, major, _ := module.SplitPathVersion(address); major != "" {
		return fmt.Errorf("it ends in the major version %s, and the project is at v0 or v1", strings.TrimLeft(major, "/."))
	}
	parts := strings.Split(address, "/")
	if parts[0] == "github.com" && (len(parts) != 3 || strings.HasSuffix(address, ".git")) {
		return fmt.Errorf("repositories there are called github.com/OWNER/NAME")
	}
	return nil
}

var (
	beforeHost   = regexp.MustCompile(`^(\w+://)?([\w.-]+@)?`)
	majorVersion = regexp.MustCompile(`[/.]v\d+$`)
)

// corrected returns the module address for an address that people copy from a browser or from git.
func corrected(address string) string {
	address = beforeHost.ReplaceAllString(strings.TrimSpace(address), "")
	address = strings.TrimSuffix(strings.TrimRight(address, "/"), ".git")
	address = majorVersion.ReplaceAllString(address, "")
	host, path, _ := strings.Cut(strings.Replace(address, ":", "/", 1), "/")
	return strings.ToLower(host) + "/" + path
}
