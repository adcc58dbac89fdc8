package docker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/moby/moby/client"

	"gossiprpc/harness/internal/support/tools"
)

// newClient returns a client for the engine at host. It does not connect yet. If host is empty, it
// picks the engine that the docker command uses: DOCKER_HOST, else the context in DOCKER_CONTEXT,
// else the one chosen by "docker context use", else the default socket.
func newClient(ctx context.Context, host string) (*client.Client, error) {
	options := []client.Opt{client.FromEnv}
	switch {
	case host != "":
		options = append(options, client.WithHost(host))
	case os.Getenv(client.EnvOverrideHost) == "":
		chosen, err := currentContext(ctx)
		if err != nil {
			return nil, err
		}
		if options, err = chosen.options(); err != nil {
			return nil, err
		}
	default:
		options = append(options, defaultCertificates()...)
	}
	engine, err := client.New(options...)
	if err != nil {
		return nil, err
	}
	if err := checkScheme(engine.DaemonHost()); err != nil {
		return nil, errors.Join(err, engine.Close())
	}
	return engine, nil
}

// checkScheme refuses an engine's address to which the client would speak plain HTTP by mistake, such as https://HOST.
func checkScheme(host string) error {
	switch scheme, _, _ := strings.Cut(host, "://"); scheme {
	case "tcp", "unix", "npipe":
		return nil
	case "ssh":
		return fmt.Errorf("%s: engines behind ssh are not supported", host)
	}
	return fmt.Errorf("%s: want tcp://, unix:// or npipe://. For TLS, use tcp:// with DOCKER_TLS_VERIFY=1", host)
}

// defaultCertificates returns the option that makes the client use the certificates in Docker's configuration folder.
// The docker command takes them if DOCKER_TLS_VERIFY is set without DOCKER_CERT_PATH, but [client.FromEnv] does not.
// Without a ca.pem the client trusts the system's authorities.
func defaultCertificates() []client.Opt {
	if os.Getenv(client.EnvTLSVerify) == "" || os.Getenv(client.EnvOverrideCertPath) != "" ||
		!strings.HasPrefix(os.Getenv(client.EnvOverrideHost), "tcp://") {
		return nil
	}
	folder := os.Getenv("DOCKER_CONFIG")
	if folder == "" {
		home, err := os.UserHomeDir()
		if err != nil {
			return []client.Opt{client.WithTLSClientConfig("", "", "")} // a user without a home has no such folder
		}
		folder = filepath.Join(home, ".docker")
	}
	file := func(name string) string {
		path := filepath.Join(folder, name)
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) { // the client reports any other error
			return ""
		}
		return path
	}
	return []client.Opt{client.WithTLSClientConfig(file("ca.pem"), file("cert.pem"), file("key.pem"))}
}

// isLocal reports whether the engine is behind a socket file or a named pipe. Any TCP address counts as remote, because
// even a loopback address may be a tunnel.
func isLocal(engine *client.Client) bool {
	scheme, _, _ := strings.Cut(engine.DaemonHost(), "://")
	return scheme == "unix" || scheme == "npipe"
}

// defaultContext is the name of the context that stands for DOCKER_HOST and the default socket.
const defaultContext = "default"

// engineContext is a docker context, as "docker context inspect" prints it.
type engineContext struct {
	Name      string
	Endpoints struct {
		Docker struct {
			Host          string
			SkipTLSVerify bool
		}
	}
	TLSMaterial struct{ Docker []string } // file names
	Storage     struct{ TLSPath string }
}

// currentContext asks the docker command for its current context. If that command is not installed,
// it returns the default context, or an error if DOCKER_CONTEXT names another one.
func currentContext(ctx context.Context) (engineContext, error) {
	out, err := tools.Output(ctx, "docker", "context", "inspect")
	name := os.Getenv("DOCKER_CONTEXT")
	switch {
	case errors.Is(err, exec.ErrNotFound) && (name == "" || name == defaultContext):
		return engineContext{Name: defaultContext}, nil
	case errors.Is(err, exec.ErrNotFound):
		return engineContext{}, fmt.Errorf("look up context %q of DOCKER_CONTEXT: %w", name, err)
	case err != nil:
		return engineContext{}, err
	}
	var contexts []engineContext
	if err := json.Unmarshal([]byte(out), &contexts); err != nil {
		return engineContext{}, fmt.Errorf("docker context inspect: %w", err)
	}
	if len(contexts) == 0 { // podman, installed under the name docker, prints []
		return engineContext{Name: defaultContext}, nil
	}
	return contexts[0], nil
}

// options returns the client options for the context's engine.
func (c engineContext) options() ([]client.Opt, error) {
	endpoint := c.Endpoints.Docker
	if c.Name == defaultContext || endpoint.Host == "" {
		return []client.Opt{client.FromEnv}, nil
	}
	if endpoint.SkipTLSVerify {
		return nil, fmt.Errorf("docker context %q: skip-tls-verify is not supported", c.Name)
	}
	options := []client.Opt{client.WithAPIVersionFromEnv(), client.WithHost(endpoint.Host)}
	if len(c.TLSMaterial.Docker) > 0 {
		file := func(name string) string {
			if !slices.Contains(c.TLSMaterial.Docker, name) {
				return ""
			}
			return filepath.Join(c.Storage.TLSPath, "docker", name)
		}
		options = append(options, client.WithTLSClientConfig(file("ca.pem"), file("cert.pem"), file("key.pem")))
	}
	return options, nil
}
