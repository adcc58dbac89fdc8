package settings

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"gossiprpc/harness"
	"gossiprpc/internal/plaintext"
)

// scenarios stands for all targets that run scripts.
const scenarios = "scenario:"

// mostAlone is the largest number of nodes without a monitor. The harness asks each of them about all others.
const mostAlone = 128

// serves reports whether a target reads the setting.
func (s setting) serves(target string) bool {
	if strings.HasPrefix(target, scenarios) {
		target = scenarios
	}
	return s.only == nil || slices.Contains(s.only, target)
}

// ofDisplay reports whether a variable is the one in which desktops name a display, such as MONITOR=HDMI-1.
// Scenarios ignore it.
func ofDisplay(target, pair string) bool {
	value, ok := strings.CutPrefix(pair, "MONITOR=")
	return ok && strings.HasPrefix(target, scenarios) && strings.ContainsAny(value, "0123456789") && len(value) > 1
}

func readKey(v *Values, text string) bool {
	if text == "off" {
		return true
	}
	v.Key = text
	info, err := os.Stat(text)
	return text == harness.NewKey || err == nil && info.Mode().IsRegular()
}

func readHosts(v *Values, text string) bool {
	v.Hosts = strings.Fields(strings.ReplaceAll(string(plaintext.Decode([]byte(text))), ",", " "))
	return true
}

// checkCluster returns an error if the monitor or the key do not go with the other settings.
func (v Values) checkCluster(target string) error {
	alone := v.Alone && target != "gossiprpc advise"
	switch {
	case alone && v.Node != "" && v.Node != Memberlist:
		return fmt.Errorf("NODE=%s: your nodes need a monitor, want MONITOR=on", v.Node)
	case alone && v.Nodes > mostAlone:
		return fmt.Errorf("NODES=%d: without a monitor a cluster has at most %d", v.Nodes, mostAlone)
	case v.Key != "" && v.Node != "":
		return fmt.Errorf("NODE=%s: only this project's nodes take a key, want no KEY", v.Node)
	case v.Key != "" && v.Backend == "sim":
		return errors.New("BACKEND=sim: virtual time has no connections to encrypt, want no KEY")
	}
	return nil
}
