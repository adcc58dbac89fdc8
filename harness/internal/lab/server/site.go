package server

import (
	"bytes"
	"context"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"gossiprpc/docs/tutorial"
	"gossiprpc/gossipnode/catalog"
	"gossiprpc/harness/internal/lab/websim"
	"gossiprpc/internal/viewer"
)

var (
	//go:embed worker.js
	worker []byte
	//go:embed files.js
	memory []byte
)

const (
	simulator = "gossiprpc/harness/internal/lab/websim/wasm"
	// The simulator, and the script that connects it with the browser, as worker.js loads them.
	simulatorFile, supportFile = "sim.wasm", "wasm_exec.js"
	alonePage, besidePage      = "index.html", "compare.html"
)

// sitePolicy allows the worker to compile WebAssembly, and blocks connections to other sites.
var sitePolicy = `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; ` +
	viewer.ScriptRule() + ` 'wasm-unsafe-eval'; style-src 'self'; img-src 'self' data:; connect-src 'self'; ` +
	`worker-src 'self'; base-uri 'none'; form-action 'none'">`

// Site writes a static web site with the course and a lab, which run in the visitor's browser. It contains
// the page and the simulator, and works in any folder of any web server. [OfflinePage] also works without one.
// The simulator comes from the folder site beside this program, where release archives have it.
// Otherwise Site compiles it, which needs the go command and the source code of this module.
func Site(ctx context.Context, dir string) error {
	files, err := siteFiles()
	if err != nil {
		return fmt.Errorf("site: %w", err)
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("site: %w", err)
	}
	released, err := besideProgram()
	if err != nil {
		return fmt.Errorf("site: %w", err)
	}
	if files[simulatorFile], err = os.ReadFile(filepath.Join(released, simulatorFile)); err == nil {
		files[supportFile], err = os.ReadFile(filepath.Join(released, supportFile))
	} else if errors.Is(err, fs.ErrNotExist) {
		files[simulatorFile], files[supportFile], err = compile(ctx, filepath.Join(dir, simulatorFile), released)
	}
	if err != nil {
		return fmt.Errorf("site: %w", err)
	}
	if files[OfflinePage], err = offlinePage(files[supportFile], files[simulatorFile]); err != nil {
		return fmt.Errorf("site: %w", err)
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o644); err != nil {
			return fmt.Errorf("site: %w", err)
		}
	}
	return nil
}

// besideProgram returns the folder site beside this program, which may not exist.
func besideProgram() (string, error) {
	program, err := os.Executable()
	if err == nil {
		program, err = filepath.EvalSymlinks(program)
	}
	return filepath.Join(filepath.Dir(program), "site"), err
}

// compile builds the simulator as the given file. It returns its content, and the support script of
// the same Go release.
func compile(ctx context.Context, file, released string) (simulated, support []byte, err error) {
	if _, err := exec.LookPath("go"); err != nil {
		return nil, nil, fmt.Errorf("no simulator in %s, where release archives have it, and no Go to compile one: %w", released, err)
	}
	if file, err = filepath.Abs(file); err != nil {
		return nil, nil, err
	}
	if _, err := goCommand(ctx, "build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", file, simulator); err != nil {
		return nil, nil, fmt.Errorf("no simulator in %s, and none can be compiled here: "+
			"run this in a checkout of gossiprpc, or use a release archive: %w", released, err)
	}
	root, err := goCommand(ctx, "env", "GOROOT")
	if err != nil {
		return nil, nil, err
	}
	if support, err = os.ReadFile(filepath.Join(strings.TrimSpace(root), "lib", "wasm", supportFile)); err != nil {
		return nil, nil, err
	}
	simulated, err = os.ReadFile(file)
	return simulated, support, err
}

// siteFiles returns all files except for those that come from the Go installation or the Go
// compiler.
func siteFiles() (map[string][]byte, error) {
	files := map[string][]byte{"sim.js": worker, "files.js": memory}
	for _, kind := range []string{"*.js", "*.css"} {
		names, err := fs.Glob(viewer.Assets(), kind)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if files[name], err = fs.ReadFile(viewer.Assets(), name); err != nil {
				return nil, err
			}
		}
	}
	for name, protocols := range map[string][]string{alonePage: {"brr"}, besidePage: {"rr", "brr"}} {
		page, err := sitePage(name, protocols)
		if err != nil {
			return nil, err
		}
		files[name] = headPlace.ReplaceAllLiteral(page, []byte("<head>\n"+sitePolicy))
	}
	return files, nil
}

// sitePage returns a page with one simulation for each protocol. All of them have the same seed.
func sitePage(name string, protocols []string) ([]byte, error) {
	begin := websim.DefaultSettings()
	scripts, err := scripts()
	if err != nil {
		return nil, err
	}
	c := viewer.PageConfig{Lab: &viewer.LabControl{
		Acts: websim.Acts(), Protocols: catalog.Choices(), Settings: []string{"fail", "delay", "drift"},
		Beside: map[string]string{alonePage: besidePage, besidePage: alonePage + "#seed=1"}[name], Scripts: scripts,
		MostNodes: websim.MostNodes,
	}}
	if name != besidePage {
		if c.Course, err = tutorial.Lessons(); err != nil {
			return nil, err
		}
	}
	for _, p := range protocols {
		start := &viewer.InitialSettings{Protocol: p, Nodes: begin.Nodes, Seed: begin.Seed}
		c.Streams = append(c.Streams, viewer.Feed{Worker: "sim.js", Start: start})
	}
	c, err = withAuthors(c)
	if err != nil {
		return nil, err
	}
	return viewer.Page(viewer.Assets(), c)
}

// sourceFolder returns a folder of the source code that this program was built from, in a checkout or
// in Go's module cache. It returns "" for the current folder if the source is unknown or gone.
func sourceFolder() string {
	_, file, _, _ := runtime.Caller(0)
	if _, err := os.Stat(file); err != nil || !filepath.IsAbs(file) {
		return ""
	}
	return filepath.Dir(file)
}

// goCommand runs the go command for WebAssembly, and returns its output.
func goCommand(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir = sourceFolder()
	cmd.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm", "CGO_ENABLED=0")
	out, err := cmd.Output()
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) {
		return "", fmt.Errorf("go %s: %w: %s", args[0], err, strings.TrimSpace(string(exit.Stderr)))
	}
	if err != nil {
		return "", fmt.Errorf("go %s: %w", args[0], err)
	}
	return string(out), nil
}

// OfflinePage is the page of a site that works without a web server.
const OfflinePage = "offline.html"

//go:embed offline.js
var offline []byte

// offlinePage returns a page that contains its scripts and the simulator.
func offlinePage(support, simulator []byte) ([]byte, error) {
	page, err := sitePage("", []string{"brr"})
	if err != nil {
		return nil, err
	}
	// worker.js loads nothing if it finds the simulator here.
	script := bytes.NewBufferString("self.simulator = 'data:application/wasm;base64," +
		base64.StdEncoding.EncodeToString(simulator) + "';\n")
	for _, part := range [][]byte{support, memory, worker} {
		script.Write(part)
		script.WriteByte('\n')
	}
	elements := bytes.NewBufferString(`<script type="text/plain" id="simulator">`)
	if err := pack(elements, script.Bytes()); err != nil {
		return nil, err
	}
	elements.WriteString("</script>\n")
	return inlined(viewer.Assets(), page, elements.Bytes(), inlinePageStart{
		// The page contains nothing from users, so its policy needs no secret number.
		nonce: fmt.Sprintf("%x", sha256.Sum256(elements.Bytes())),
		begin: string(offline),
		more:  " 'wasm-unsafe-eval'; worker-src blob:; connect-src data:",
	})
}
