package outputs

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gossiprpc/internal/admission"
	"gossiprpc/internal/authority"
	"gossiprpc/internal/needs"
)

// ready reports whether /readyz answers with 200.
func (p *process) ready() bool { return p.readiness() == "200 OK: ok" }

// readiness returns the status and the text of /readyz, or the error of the request.
func (p *process) readiness() string {
	client := http.Client{Timeout: 10 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	answer, err := client.Get("http://" + p.metrics + "/readyz")
	if err != nil {
		return err.Error()
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return err.Error()
	}
	return answer.Status + ": " + strings.TrimSpace(string(text))
}

// isUnready checks that the process is healthy, and says that it has not joined.
func (p *process) isUnready(mistake string) {
	p.Helper()
	p.answers()
	if got := p.readiness(); !strings.HasPrefix(got, "503 Service Unavailable: the node has not joined: ") {
		p.Fatalf("with %s, /readyz answers %s, want 503", mistake, got)
	}
}

// seeded returns a node whose only seeds are the given ones. SELF stands for its own port.
func seeded(t *testing.T, seeds string, flags ...string) *process {
	t.Helper()
	p := prepare(t, node, flags...)
	p.args[slices.Index(p.args, "--seeds")+1] = strings.ReplaceAll(seeds, "SELF", port(p.address))
	return p
}

func port(address string) string { return address[strings.LastIndex(address, ":")+1:] }

func TestANodeThatCannotJoinIsUnready(t *testing.T) {
	forEachDetector(t, func(t *testing.T, flags []string) {
		seed := prepare(t, node, flags...).start()
		seed.write("other.key", admission.NewKey())
		withKey := slices.Concat(flags, []string{"--key-file", seed.file("other.key")})
		mistaken := map[string]*process{
			"a wrong seed":                      seeded(t, needs.Address(t), flags...),
			"a seed of the other IP family":     seeded(t, "[::1]:"+port(seed.address), flags...),
			"a wrong key":                       seeded(t, seed.address, withKey...),
			"a wrong key, and itself as a seed": seeded(t, "127.0.0.1:SELF,"+seed.address, withKey...),
		}
		for _, p := range mistaken {
			p.start()
		}
		// This node starts last, so the others too have waited for T_fail when it becomes ready.
		first := seeded(t, "127.0.0.1:SELF,"+needs.Address(t), flags...).start()
		first.await("the first node of another cluster is ready", func() bool {
			waited := first.ready()
			for mistake, p := range mistaken {
				p.isUnready(mistake)
			}
			return waited
		})
	})
}

func TestAnOnlyNodeIsReady(t *testing.T) {
	forEachDetector(t, func(t *testing.T, flags []string) {
		nodes := map[string]*process{}
		for _, seeds := range []string{"", "127.0.0.1:SELF", "localhost:SELF"} {
			nodes[seeds] = seeded(t, seeds, flags...).start()
		}
		for seeds, p := range nodes {
			p.await("the node is ready with --seeds="+seeds, p.ready)
		}
	})
}

func TestANodeStaysReadyOnceItHasJoined(t *testing.T) {
	forEachDetector(t, func(t *testing.T, flags []string) {
		seed := prepare(t, node, flags...)
		p := seeded(t, seed.address, flags...).start()
		p.isUnready("a seed that has not started")
		seed.start()
		p.await("the node is ready", p.ready)
		seed.kill()
		p.await("the seed is no longer alive", func() bool { return !p.regards(seed, "alive")() })
		if !p.ready() {
			t.Errorf("after the death of its only peer, /readyz answers %s", p.readiness())
		}
	})
}

// As in the Kubernetes manifests, the first node is its own seed.
func TestNodesWithAProviderAreReadyOnceTheyHaveJoined(t *testing.T) {
	registry, judge := prepare(t, provider, "--version", "brr"), prepare(t, monitor).start()
	flags := []string{"--protocol=", "--provider", registry.address, "--monitor", judge.address, "--seed-host", "127.0.0.1"}
	first := seeded(t, "", flags...)
	toFirst := []string{"--seed-port", port(first.address)}
	first.args = append(first.args, toFirst...)
	second := seeded(t, "", append(flags, toFirst...)...)
	first.start().isUnready("a provider that has not started")
	registry.start()
	first.await("the first node is ready alone", first.ready)
	for _, p := range []*process{second.start(), registry, judge} {
		p.await("the "+p.program+" is ready", p.ready)
	}
}

// A rollout replaces the provider and one node, and waits until that node is ready. Its seed is still of the old kind.
// If the provider is not replaced, the new setting is a mistake, and the rollout must stop.
func TestARolloutChangesWhoMaySpeak(t *testing.T) {
	dir := t.TempDir()
	ca, err := authority.Open(dir)
	check(t, err)
	check(t, ca.Issue("host", "127.0.0.1"))
	key := filepath.Join(dir, "cluster.key")
	check(t, os.WriteFile(key, []byte(admission.NewKey()), 0o600))
	tests := map[string]func(*testing.T){}
	for name, flags := range map[string][]string{
		"key": {"--key-file", key}, "name": {"--cluster", "blue"}, "certificates": authority.Flags(dir, "host"),
	} {
		tests["add "+name] = func(t *testing.T) { rollOut(t, nil, flags) }
		tests["remove "+name] = func(t *testing.T) { rollOut(t, flags, nil) }
	}
	atOnce(t, tests)
}

func rollOut(t *testing.T, before, after []string) {
	t.Helper()
	registry, seed := prepare(t, provider, "--version", "brr"), seeded(t, "")
	common := []string{
		"--protocol=", "--provider", registry.address, "--monitor", needs.Address(t),
		"--seed-host", "127.0.0.1", "--seed-port", port(seed.address),
	}
	plain := registry.args
	registry.args, seed.args = slices.Concat(plain, before), slices.Concat(seed.args, common, before)
	registry.start()
	seed.start()
	first := seeded(t, "", slices.Concat(common, after)...).start()
	seed.await("the old node is ready", func() bool {
		waited := seed.ready()
		first.isUnready("a setting that the provider lacks")
		return waited
	})
	registry.kill()
	registry.args = slices.Concat(plain, after)
	registry.start()
	first.await("the first new node is ready", first.ready)
	second := seeded(t, "", slices.Concat(common, after)...).start()
	second.await("the second new node is ready", second.ready)
}
