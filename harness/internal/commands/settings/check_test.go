package settings

import (
	"slices"
	"strings"
	"testing"
)

func TestMonitorKeyAndHosts(t *testing.T) {
	v, err := From([]string{"MONITOR=off", "--key=new", "HOSTS=lab1, me@lab2\r\nlab3,"}).Plan("scenario:pause")
	if err != nil || !v.Choice.Alone() || v.Key != "new" || !slices.Equal(v.Hosts, []string{"lab1", "me@lab2", "lab3"}) {
		t.Errorf("%+v, %v", v, err)
	}
	for given, want := range map[string]string{
		"MONITOR=of":              "MONITOR=of: want on or off",
		"MONITOR=off NODES=129":   "129 nodes: without a monitor a real cluster has at most 128",
		"MONITOR=off NODE={port}": "NODE={port}: your nodes need a monitor",
		"KEY=new NODE=memberlist": "NODE=memberlist: only this project's nodes take a key",
		"KEY=new BACKEND=sim":     "BACKEND=sim: the simulator has no connections",
		"--key=gossipkey-secret":  "--key: want new, off, or a file",
		"KEY=.":                   "KEY: want new, off, or a file",
	} {
		_, err := From(strings.Fields(given)).Plan("scenario:single")
		refused(t, given, err, want)
	}
}
