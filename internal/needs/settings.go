package needs

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// Image is the variable that names the image for tests in containers, if that is not gossip. The mage targets set it
// to the user's IMAGE.
const Image = "TEST_IMAGE"

// settings lists the documented variables, except those that begin with GOSSIP_. A test in harness/program checks that
// none is missing.
var settings = strings.Fields(`AGREE BACKEND BEGIN BUILD_BASE BYTES CALM CASES CONDITIONS CONTEXT DEATH DELAY DETAILS
	DETECTOR EFFORT FAIL FALSE_ALARMS FIGURES FIRST_PORT FRESHNESS GOSSIP HEARTBEAT HOSTS IMAGE KEEP_CLUSTER KEY
	LIVE_PAGE LOSS MIX MONITOR MUTANTS NODE NODES NODE_IMAGE OUTAGE PAUSE PER_POD PHI_THRESHOLD PREFIX PROFILE PROTOCOL
	PYTHON_NODES QUORUM RACKS REPEAT RERUN_SEED RUNS RUN_BASE SEED SEEDS SERVERS_LOSS SIZES SLOW SMALL_SIZES SPEED STALL
	STEPS TOGETHER WITHIN
	ALIGN COMPOSE_PROJECT_NAME HEALTH_CHECK_KIND LABEL RESTART_DELAY WEB_BIND WEB_PORT
	COLUMNS NO_COLOR`)

// HideSettings removes the user's settings from the environment. Each test program that imports this package does so
// at its start.
func HideSettings() {
	for _, pair := range os.Environ() {
		name, _, _ := strings.Cut(pair, "=")
		if slices.Contains(settings, name) || strings.HasPrefix(name, "GOSSIP_") {
			_ = os.Unsetenv(name) // it fails only for an invalid name
		}
	}
}

// A test may start its own program again, with settings of its choice. That process keeps them: it has either no flags
// of go test, or the variable that its parent sets here.
func init() {
	const hidden = "TEST_SETTINGS_HIDDEN"
	byGoTest := slices.ContainsFunc(os.Args, func(arg string) bool { return strings.HasPrefix(arg, "-test.") })
	if testing.Testing() && byGoTest && os.Getenv(hidden) == "" {
		HideSettings()
		_ = os.Setenv(hidden, "on") // name and value are valid
	}
}
