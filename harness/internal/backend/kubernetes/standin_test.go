package kubernetes

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"gossiprpc/internal/gossip"
	"gossiprpc/internal/machine"
	"gossiprpc/internal/needs"
	"gossiprpc/internal/wire"
	"gossiprpc/internal/xmlrpc"
)

// The test binary plays kubectl when this variable names a folder. The folder has the state of the
// cluster: a folder for each pod, and a file for each namespace.
const standInVariable = "KUBERNETES_TEST_FOLDER"

func TestMain(m *testing.M) {
	if folder := os.Getenv(standInVariable); folder != "" {
		if err := (standIn{folder}).run(os.Args[1:]); err != nil {
			fmt.Fprintln(os.Stderr, "stand-in for kubectl:", err)
			os.Exit(1)
		}
		return
	}
	goleak.VerifyTestMain(m)
}

// process plays the monitor, the provider and the nodes.
const processScript = `#!/usr/bin/env bash
name=${0##*/} port=5000
declare -A default=([monitor]=8000 [provider]=9000 [gossipnode]=5000)
port=${default[$name]}
while [ $# -gt 0 ]; do
	case $1 in
	--advertise) host=$2 ;;
	--port) port=$2 ;;
	--record) echo record >"$2" ;;
	esac
	shift
done
[ "$name" != gossipnode ] || echo "$host:$port" >>"$KUBERNETES_TEST_FOLDER/members"
echo "listening on [::]:$port as $host:$port" >&2
trap 'echo interrupted; exit' INT
while read -r line; do
	echo "$line" >>results.txt
	echo "typed $line"
done
read -r <> <(:) # waits for ever
`

// useStandIn makes kubectl a stand-in for this test. It returns the folder with its state.
func useStandIn(t *testing.T) string {
	t.Helper()
	needs.Unix(t, "a shell with job control")
	needs.Program(t, "bash", "-c", "")
	own, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	folder, bin := t.TempDir(), t.TempDir()
	for name, text := range map[string]string{
		"kubectl": fmt.Sprintf("#!/bin/sh\n%s=%s exec %s \"$@\"\n", standInVariable, folder, own),
		"monitor": processScript, "provider": processScript, "gossipnode": processScript,
	} {
		if err := os.WriteFile(filepath.Join(bin, name), []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir(filepath.Join(folder, "namespaces"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	return folder
}

// standIn plays a cluster whose pods are folders of this machine.
type standIn struct{ folder string }

func (s standIn) file(names ...string) string {
	return filepath.Join(append([]string{s.folder}, names...)...)
}

func (s standIn) run(args []string) error {
	if len(args) > 1 && args[0] == "--namespace" {
		args = args[2:]
	}
	line := strings.Join(args, " ")
	switch verb := args[0]; {
	case verb == "auth" && !strings.Contains(line, " create pods --subresource=exec "):
		return s.answer("may", "yes")
	case verb == "auth":
		return s.answer("may-exec", "yes")
	case verb == "apply":
		return s.apply(args[2])
	case verb == "get" && args[1] == "pods":
		return s.pods()
	case verb == "get" && args[1] == "namespaces":
		return s.namespaces()
	case verb == "annotate":
		_, value, _ := strings.Cut(args[4], "=")
		return os.WriteFile(s.file("namespaces", args[3]), []byte(value), 0o644)
	case verb == "delete" && !confirmed():
		return nil
	case verb == "delete" && args[1] == "pods":
		return nil
	case verb == "delete":
		name := regexp.MustCompile(`metadata\.name=(\S+)`).FindStringSubmatch(line)[1]
		return os.RemoveAll(s.file("namespaces", name)) // no error if it is gone
	case verb == "exec":
		at := slices.Index(args, "--")
		return s.inPod(args[at-1], args[at+1:])
	}
	return fmt.Errorf("%s: not expected", line)
}

// answer prints the content of a file that the test has written, or else the usual answer. The
// answer "no" has exit status 1.
func (s standIn) answer(file, usual string) error {
	if text, err := os.ReadFile(s.file(file)); err == nil {
		usual = string(text)
	}
	fmt.Println(usual)
	if usual == "no" {
		os.Exit(1)
	}
	return nil
}

// apply creates the namespace and the pods of an overlay.
func (s standIn) apply(folder string) error {
	text, err := os.ReadFile(filepath.Join(folder, "kustomization.yaml"))
	if err != nil {
		return err
	}
	namespace := regexp.MustCompile(`(?m)^namespace: (.*)$`).FindSubmatch(text)
	count := regexp.MustCompile(`name: node, count: (\d+)`).FindSubmatch(text)
	if err := os.WriteFile(s.file("namespaces", string(namespace[1])), []byte("new"), 0o644); err != nil {
		return err
	}
	pods := 0
	if _, err := fmt.Sscan(string(count[1]), &pods); err != nil {
		return err
	}
	return s.place(pods)
}

// place creates the folders of all pods.
func (s standIn) place(nodes int) error {
	pods := []string{"monitor-0", "provider-6d5f"}
	for i := range nodes {
		pods = append(pods, fmt.Sprintf("node-%d", i))
	}
	for _, pod := range pods {
		if err := os.MkdirAll(s.file("pods", pod), 0o755); err != nil {
			return err
		}
	}
	return nil
}

func (s standIn) pods() error {
	if _, err := os.Stat(s.file("pods.json")); err == nil {
		return s.answer("pods.json", "")
	}
	entries, err := os.ReadDir(s.file("pods"))
	if err != nil {
		return err
	}
	var items []any
	for i, e := range entries {
		part, _, _ := strings.Cut(e.Name(), "-")
		items = append(items, map[string]any{
			"metadata": map[string]any{"name": e.Name(), "labels": map[string]string{"app.kubernetes.io/name": part}},
			"spec":     map[string]any{"nodeName": fmt.Sprintf("machine-%d", 1+i%2)},
			"status": map[string]any{"containerStatuses": []any{
				map[string]any{"state": map[string]any{"running": map[string]any{}}},
			}},
		})
	}
	return json.NewEncoder(os.Stdout).Encode(map[string]any{"items": items})
}

func (s standIn) namespaces() error {
	entries, err := os.ReadDir(s.file("namespaces"))
	if err != nil {
		return err
	}
	items := []any{}
	for _, e := range entries {
		value, err := os.ReadFile(s.file("namespaces", e.Name()))
		if err != nil {
			return err
		}
		items = append(items, map[string]any{"metadata": map[string]any{
			"name": e.Name(), "annotations": map[string]string{renewed: string(value)},
		}})
	}
	return json.NewEncoder(os.Stdout).Encode(map[string]any{"items": items})
}

// inPod runs a command in the folder of a pod. All pods share this machine's network, so the provider's port
// is replaced by a free one.
func (s standIn) inPod(pod string, command []string) error {
	port, err := s.provide()
	if err != nil {
		return err
	}
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = s.file("pods", pod), os.Stdout, os.Stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	go func() {
		defer in.Close()
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
			fmt.Fprintln(in, strings.ReplaceAll(lines.Text(), "'127.0.0.1' '9000'", fmt.Sprint("127.0.0.1 ", port)))
		}
	}()
	return cmd.Run()
}

// provide plays the provider, which knows all nodes that were started, until this process ends.
func (s standIn) provide() (port int, err error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	server, err := xmlrpc.NewServer(wire.ProviderMethods(s), xmlrpc.DefaultServerOptions())
	if err != nil {
		return 0, err
	}
	go func() { _ = server.Serve(context.Background(), l) }()
	return l.Addr().(*net.TCPAddr).Port, nil
}

func (s standIn) Call(context.Context, machine.Request) (machine.Answer, error) {
	text, err := os.ReadFile(s.file("members"))
	var members []gossip.Address
	for line := range strings.FieldsSeq(string(text)) {
		members = append(members, gossip.Address(line))
	}
	return machine.Answer{Addresses: members}, err
}

// confirmed reads the answer for which delete asks under the kuberc that the manual of Kubernetes suggests.
func confirmed() bool {
	answer, _ := bufio.NewReader(os.Stdin).ReadString('\n')
	return answer == "y\n"
}
