package ssh

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gossiprpc/harness/internal/backend/place"
	"gossiprpc/internal/needs"
)

// network plays iproute2 on a computer with a bridge for containers, and the address $OWN on eth0.
const network = `hostname() { :; }
ip() {
	[[ $OWN ]] && case "$*" in
	"-4 route get 10."*) echo "$4 via 10.0.0.254 dev eth0 src $OWN uid 1000" ;;
	"-o addr show to fd"*) echo "3: eth0    inet6 $5/64 scope global" ;;
	"-o addr show to "*) echo "1: lo    inet 127.0.0.1/8 scope host lo" ;;
	"-4 addr show dev lo") echo "    inet 127.0.0.1/8 scope host lo" ;;
	"-4 addr show dev eth0") echo "    inet $OWN/24 brd 10.0.0.255 scope global eth0" ;;
	"-4 addr show scope global") echo "    inet 172.17.0.1/16 scope global docker0" ;;
	esac
}`

func TestAddresses(t *testing.T) {
	needs.Processes(t)
	profile := filepath.Join(t.TempDir(), "profile")
	must(t, os.WriteFile(profile, []byte(network), 0o600))
	for reached, want := range map[string]string{ // each host as REACHED=OWN
		"10.0.0.1= 10.0.0.2=":               "10.0.0.1 10.0.0.2",
		"fd00::1=10.0.0.1 fd00::2=10.0.0.2": "10.0.0.1 10.0.0.2",
		"127.0.1.1=10.0.0.1 10.0.0.2=":      "10.0.0.1 10.0.0.2",
		"::1=10.0.0.1 fd00::2=10.0.0.2":     "10.0.0.1 10.0.0.2",
		"::1=10.0.0.1 127.0.1.1=10.0.0.1":   "127.0.0.1 127.0.1.1",
		"10.0.0.1= fd00::2=":                "lab2: ssh reaches it at fd00::2, and `ip addr` there shows no IPv4",
	} {
		var hosts []*host
		for i, pair := range strings.Fields(reached) {
			at, own, _ := strings.Cut(pair, "=")
			h := &host{Shell: &place.Shell{Temp: t.TempDir()}, name: fmt.Sprint("lab", i+1)}
			h.reached = netip.MustParseAddr(at)
			must(t, h.Open(t.Context(), exec.Command("env", "BASH_ENV="+profile, "OWN="+own, "bash")))
			t.Cleanup(h.Close)
			hosts = append(hosts, h)
		}
		err := chooseAddresses(t.Context(), hosts)
		got := hosts[0].ip + " " + hosts[1].ip
		if err == nil && got != want || err != nil && !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: %s, %v; want %s", reached, got, err, want)
		}
	}
}
