package program

import (
	"github.com/alecthomas/kong"

	"gossiprpc/internal/config"
)

// commandGroups has the titles for the groups in [commands].
var commandGroups = []kong.Group{
	{Key: "test", Title: "Test cases:"},
	{Key: "see", Title: "Look at a run:"},
	{Key: "learn", Title: "Learn and teach:"},
	{Key: "measure", Title: "Measure detectors:"},
	{Key: "run", Title: "Run a cluster of your own:"},
	{Key: "other", Title: "Other:"},
}

// flagGroups are the groups in the help of all commands that have many flags.
var flagGroups = []config.FlagGroup{
	{
		Title: "What to measure:", Main: "vary conditions=LIST repeat=N",
		More: "calm=TIME slow=FRACTION plot title=TEXT rerun-seed=N flags-only",
	},
	{Title: "Your requirements:", Main: "within=TIME pause=TIME racks=N false-alarms=N bytes=N", More: "effort=X"},
	{
		Title: "Detector:", Main: "protocol=NAME monitor=on|off node=COMMAND",
		More: "agree=on|off stall=TIME outage=TIME quorum=N detector=RULE phi-threshold=X freshness=RULE " +
			"mix=N node-image=IMAGE python-nodes=IMAGE",
	},
	{
		Title: "Cluster:", Main: "nodes=N backend=NAME speed=X profile=NAME seed=N",
		More: "heartbeat=TIME gossip=TIME fail=TIME key=KEY begin=WHEN together=N keep-cluster",
	},
	{Title: "Faults:", Main: "loss=FRACTION", More: "delay=TIME death=KIND servers-loss=X"},
	{Title: "Output:", Main: "details", More: "runs=DIR figures=DIR live-page=on|off"},
	{Title: "Containers and other computers:", More: "image prefix context per-pod=N hosts=LIST first-port=PORT"},
}
