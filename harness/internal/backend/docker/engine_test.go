package docker

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/moby/moby/client"

	"gossiprpc/internal/needs"
	"gossiprpc/internal/testfile"
)

// setOrUnset sets a variable for the test, or unsets it if the value is empty. Docker 20.10 ignores its contexts if
// DOCKER_HOST is set but empty.
func setOrUnset(t *testing.T, name, value string) {
	t.Helper()
	if t.Setenv(name, value); value == "" {
		if err := os.Unsetenv(name); err != nil {
			t.Fatal(err)
		}
	}
}

// contexts gives the test an empty docker configuration and an environment that chooses no engine.
// It returns a function that runs the docker command.
func contexts(t *testing.T) func(args ...string) {
	t.Helper()
	needs.Source(t)
	version, err := exec.CommandContext(t.Context(), "docker", "--version").Output()
	if err != nil || !strings.HasPrefix(string(version), "Docker") { // podman may be installed under this name
		t.Skipf("needs Docker's own command: %s%v", version, err)
	}
	t.Setenv("DOCKER_CONFIG", t.TempDir())
	for _, name := range []string{"DOCKER_HOST", "DOCKER_CONTEXT", "DOCKER_CERT_PATH", "DOCKER_TLS_VERIFY"} {
		setOrUnset(t, name, "")
	}
	return func(args ...string) {
		t.Helper()
		if out, err := exec.CommandContext(t.Context(), "docker", args...).CombinedOutput(); err != nil {
			t.Fatalf("docker %s: %v: %s", strings.Join(args, " "), err, out)
		}
	}
}

// TestEngineIsThatOfTheDockerCommand checks that the harness uses the same engine as the docker
// command, which builds the image.
func TestEngineIsThatOfTheDockerCommand(t *testing.T) {
	docker := contexts(t)
	docker("context", "create", "colima", "--docker", "host=unix:///colima.sock")
	docker("context", "create", "rootless", "--docker", "host=unix:///rootless.sock")
	for _, c := range []struct{ host, env, context, current, want string }{
		{want: client.DefaultDockerHost},
		{current: "colima", want: "unix:///colima.sock"},
		{context: "rootless", current: "colima", want: "unix:///rootless.sock"},
		{context: "default", current: "colima", want: client.DefaultDockerHost},
		{env: "unix:///env.sock", context: "rootless", current: "colima", want: "unix:///env.sock"},
		{host: "unix:///own.sock", env: "unix:///env.sock", context: "rootless", want: "unix:///own.sock"},
	} {
		docker("context", "use", cmp.Or(c.current, "default"))
		setOrUnset(t, "DOCKER_HOST", c.env)
		setOrUnset(t, "DOCKER_CONTEXT", c.context)
		engine, err := newClient(t.Context(), c.host)
		if err != nil {
			t.Errorf("%+v: %v", c, err)
			continue
		}
		if got := engine.DaemonHost(); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
		if err := engine.Close(); err != nil {
			t.Error(err)
		}
		setOrUnset(t, "DOCKER_HOST", "")
		setOrUnset(t, "DOCKER_CONTEXT", "")
	}
}

func TestContextsThatCannotBeUsed(t *testing.T) {
	docker := contexts(t)
	docker("context", "create", "careless", "--docker", "host=tcp://127.0.0.1:1,skip-tls-verify=true")
	docker("context", "create", "far", "--docker", "host=ssh://user@far")
	for name, want := range map[string]string{
		"missing": `context "missing"`, "careless": `"careless": skip-tls-verify is not supported`,
		"far": "ssh://user@far: engines behind ssh are not supported",
	} {
		t.Setenv("DOCKER_CONTEXT", name)
		if _, err := newClient(t.Context(), ""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", name, err, want)
		}
	}
}

func TestEngineWithoutTheDockerCommand(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	setOrUnset(t, "DOCKER_HOST", "")
	setOrUnset(t, "DOCKER_CONTEXT", "")
	engine, err := newClient(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	if got := engine.DaemonHost(); got != client.DefaultDockerHost {
		t.Errorf("got %s, want %s", got, client.DefaultDockerHost)
	}
	if err := engine.Close(); err != nil {
		t.Error(err)
	}
	t.Setenv("DOCKER_CONTEXT", "colima")
	if _, err := newClient(t.Context(), ""); err == nil || !strings.Contains(err.Error(), `context "colima"`) {
		t.Errorf("got %v, want an error that names the context", err)
	}
}

// guardedEngine starts a server that needs a client certificate. It writes ca.pem, cert.pem and key.pem to a folder,
// and returns a check that a new client reaches the server.
func guardedEngine(t *testing.T, folder string) (host string, check func()) {
	t.Helper()
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Api-Version", leastAPI)
	}))
	server.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert}
	server.StartTLS()
	t.Cleanup(server.Close)

	pair := server.TLS.Certificates[0]
	key, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	for name, block := range map[string]pem.Block{
		"ca.pem":   {Type: "CERTIFICATE", Bytes: pair.Certificate[0]},
		"cert.pem": {Type: "CERTIFICATE", Bytes: pair.Certificate[0]},
		"key.pem":  {Type: "PRIVATE KEY", Bytes: key},
	} {
		testfile.Write(t, filepath.Join(folder, name), pem.EncodeToMemory(&block))
	}
	host = "tcp://" + server.Listener.Addr().String()
	return host, func() {
		t.Helper()
		engine, err := newClient(t.Context(), "")
		if err != nil {
			t.Fatal(err)
		}
		if engine.DaemonHost() != host {
			t.Errorf("the client would dial %s, want the test's server", engine.DaemonHost())
		} else if _, err := engine.Ping(t.Context(), client.PingOptions{}); err != nil {
			t.Error(err)
		}
		if err := engine.Close(); err != nil {
			t.Error(err)
		}
	}
}

// TestContextWithCertificates checks that the client uses the certificates of the docker context.
func TestContextWithCertificates(t *testing.T) {
	docker, folder := contexts(t), t.TempDir()
	host, check := guardedEngine(t, folder)
	endpoint := "host=" + host
	for _, name := range []string{"ca", "cert", "key"} {
		endpoint += "," + name + "=" + filepath.Join(folder, name+".pem")
	}
	docker("context", "create", "guarded", "--docker", endpoint)
	t.Setenv("DOCKER_CONTEXT", "guarded")
	check()
}

// TestCertificatesOfDockerHost puts the certificates in each folder from which the docker command takes them. The
// folders that it prefers less have a ca.pem that is not valid.
func TestCertificatesOfDockerHost(t *testing.T) {
	variables := []string{"DOCKER_CERT_PATH", "DOCKER_CONFIG", "HOME"}
	for chosen, name := range variables {
		t.Run(name, func(t *testing.T) {
			var check func()
			for i, variable := range variables {
				folder := setFolder(t, variable)
				if i < chosen {
					setOrUnset(t, variable, "")
				} else if i == chosen {
					var host string
					host, check = guardedEngine(t, folder)
					t.Setenv("DOCKER_HOST", host)
				} else if err := os.WriteFile(filepath.Join(folder, "ca.pem"), []byte("other"), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			t.Setenv("DOCKER_TLS_VERIFY", "1")
			check()
		})
	}
}

// setFolder sets a variable to a new folder, and returns the folder in which the docker command then seeks certificates.
func setFolder(t *testing.T, variable string) string {
	t.Helper()
	folder := t.TempDir()
	if t.Setenv(variable, folder); variable != "HOME" {
		return folder
	}
	t.Setenv("USERPROFILE", folder) // the home on Windows
	folder = filepath.Join(folder, ".docker")
	if err := os.Mkdir(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	return folder
}

// TestPlainEngine checks that the client speaks plain HTTP without DOCKER_TLS_VERIFY. With it, the client never does,
// even if it has no certificates.
func TestPlainEngine(t *testing.T) {
	plain := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer plain.Close()
	setOrUnset(t, "DOCKER_CERT_PATH", "")
	t.Setenv("DOCKER_HOST", "tcp://"+plain.Listener.Addr().String())
	for _, verify := range []string{"1", ""} {
		setOrUnset(t, "DOCKER_TLS_VERIFY", verify)
		if folder := setFolder(t, "DOCKER_CONFIG"); verify == "" {
			guardedEngine(t, folder)
		}
		engine, err := newClient(t.Context(), "")
		if err != nil {
			t.Fatal(err)
		}
		_, err = engine.Ping(t.Context(), client.PingOptions{})
		if err := errors.Join(err, engine.Close()); (err == nil) != (verify == "") {
			t.Errorf("DOCKER_TLS_VERIFY=%s: the ping of a plain engine gives the error %v", verify, err)
		}
	}
}

// The client would speak plain HTTP to these addresses, even to https:// and with DOCKER_TLS_VERIFY.
func TestSchemesThatTheDockerCommandRefuses(t *testing.T) {
	setOrUnset(t, "DOCKER_CERT_PATH", "")
	setFolder(t, "DOCKER_CONFIG")
	for _, host := range []string{"https://127.0.0.1:1", "http://127.0.0.1:1", "tls://127.0.0.1:1", "TCP://127.0.0.1:1"} {
		for _, verify := range []string{"1", ""} {
			t.Setenv("DOCKER_HOST", host)
			setOrUnset(t, "DOCKER_TLS_VERIFY", verify)
			if _, err := newClient(t.Context(), ""); err == nil || !strings.Contains(err.Error(), host+": want tcp://") {
				t.Errorf("%s with DOCKER_TLS_VERIFY=%s: error %v, want one that names the schemes", host, verify, err)
			}
		}
	}
}
