package image

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"gossiprpc/harness/internal/support/tools"
)

// ErrMissing is wrapped if this machine lacks something that stand-ins are made from. The
// error lists everything that is missing.
var ErrMissing = errors.New("stand-ins for the base images cannot be made")

// suite is the Debian release of the stand-ins, the same as in the Dockerfile.
const suite = "bookworm"

const (
	runStandIn   = "gossip-stand-in-run:" + suite
	buildStandIn = "gossip-stand-in-build" // its tag depends on the Go version and the certificates
)

// baseImageSources describes what stand-ins are made from.
type baseImageSources struct {
	mirror string // apt mirror for debootstrap, from the machine's apt sources
	goroot string
	goName string // such as go1.27.5
	cas    string // file with the certificates that this machine trusts
}

// standIns returns the stand-ins, and makes them if they do not exist. The first is a bare
// Debian made by debootstrap. The second adds this machine's Go installation and
// certificates.
func (o Recipe) standIns(ctx context.Context) (baseImages, error) {
	m, err := survey(ctx)
	if err != nil {
		return baseImages{}, err
	}
	tag, err := m.tag()
	if err != nil {
		return baseImages{}, err
	}
	b := baseImages{build: buildStandIn + ":" + tag, run: runStandIn}
	if !exists(ctx, b.run) {
		if err := m.makeRun(ctx, o, b.run); err != nil {
			return baseImages{}, fmt.Errorf("make %s: %w", b.run, err)
		}
	}
	if !exists(ctx, b.build) {
		if err := m.makeBuild(ctx, o, b.build); err != nil {
			return baseImages{}, fmt.Errorf("make %s: %w", b.build, err)
		}
	}
	return b, nil
}

// survey collects everything that stand-ins are made from. Its error names all that is
// missing.
func survey(ctx context.Context) (baseImageSources, error) {
	var m baseImageSources
	var missing []string
	need := func(ok bool, what string) {
		if !ok {
			missing = append(missing, what)
		}
	}
	need(runtime.GOOS == "linux", "a Linux machine")
	need(os.Geteuid() == 0, "root (debootstrap makes a root file system)")
	_, err := exec.LookPath("debootstrap")
	need(err == nil, "debootstrap (apt-get install debootstrap)")
	_, err = exec.LookPath("tar")
	need(err == nil, "tar")
	m.goroot, err = tools.Output(ctx, "go", "env", "GOROOT")
	need(err == nil && m.goroot != "", "a Go tree (go env GOROOT)")
	m.goName, err = tools.Output(ctx, "go", "env", "GOVERSION")
	need(err == nil, "a Go version (go env GOVERSION)")
	m.mirror, err = mirror(ctx)
	need(err == nil && m.mirror != "", "an apt source for Debian "+suite)
	m.cas = certificates()
	need(m.cas != "", "a file of trusted certificates (package ca-certificates, or SSL_CERT_FILE)")
	if len(missing) > 0 {
		return m, fmt.Errorf("%w: this machine lacks %s", ErrMissing, strings.Join(missing, "; "))
	}
	return m, nil
}

// mirror returns the address of the machine's first apt source for the suite, or "" if there is
// none. It works without the package lists that apt-get update downloads.
func mirror(ctx context.Context) (string, error) {
	found, err := tools.Output(ctx, "apt-get", "indextargets", "--no-release-info", "--format", "$(REPO_URI)",
		"Target-Of: deb", "Release: "+suite, "Component: main")
	first, _, _ := strings.Cut(found, "\n")
	return first, err
}

// certificates returns the certificate file that Go itself would use on this machine.
func certificates() string {
	for _, name := range []string{os.Getenv("SSL_CERT_FILE"), "/etc/ssl/certs/ca-certificates.crt"} {
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
			return name
		}
	}
	return ""
}

// tag returns a tag that changes with the builder's contents, so that an outdated image is
// not reused.
func (m baseImageSources) tag() (string, error) {
	text, err := os.ReadFile(m.cas)
	if err != nil {
		return "", err
	}
	version, _, _ := strings.Cut(m.goName, " ")
	return fmt.Sprintf("%s-%x", version, sha256.Sum256(text))[:len(version)+9], nil
}

// makeRun makes an image of a bare Debian, without the files that apt has left behind.
func (m baseImageSources) makeRun(ctx context.Context, o Recipe, tag string) (err error) {
	dir, err := os.MkdirTemp("", "gossip-stand-in-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	root, archive := filepath.Join(dir, "root"), filepath.Join(dir, "root.tar")
	fmt.Fprintf(o.Out, "debootstrap of a bare Debian %s from this machine's apt mirror (about a minute)\n", suite)
	return commands(ctx, [][]string{
		{"debootstrap", "--variant=minbase", suite, root, m.mirror},
		{
			"tar", "-C", root, "--exclude=./var/cache/apt/*", "--exclude=./var/lib/apt/lists/*",
			"--exclude=./usr/share/doc/*", "-cf", archive, ".",
		},
		{"docker", "import", archive, tag},
	})
}

// makeBuild adds the Go tree and the certificates to the bare Debian.
func (m baseImageSources) makeBuild(ctx context.Context, o Recipe, tag string) (err error) {
	fmt.Fprintf(o.Out, "copying %s and this machine's certificates into %s (a minute or two)\n", m.goName, tag)
	container, err := tools.Output(ctx, "docker", "create", runStandIn, "true")
	if err != nil {
		return err
	}
	defer func() {
		_, errRemove := tools.Output(context.WithoutCancel(ctx), "docker", "rm", container)
		err = errors.Join(err, errRemove)
	}()
	return commands(ctx, [][]string{
		{"docker", "cp", m.goroot + "/.", container + ":/usr/local/go"},
		{"docker", "cp", "--follow-link", m.cas, container + ":/certificates.crt"},
		{
			"docker", "commit", "--change", "ENV GOTOOLCHAIN=local SSL_CERT_FILE=/certificates.crt " +
				"PATH=/usr/local/go/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
			container, tag,
		},
	})
}

// commands runs the commands in order, and stops at the first that fails.
func commands(ctx context.Context, all [][]string) error {
	for _, c := range all {
		if _, err := tools.Output(ctx, c[0], c[1:]...); err != nil {
			return err
		}
	}
	return nil
}
