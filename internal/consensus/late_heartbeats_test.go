package consensus_test

import (
	"cmp"
	"testing"
	"time"

	"gossiprpc/internal/consensus"
	"gossiprpc/internal/consensus/testinput"
)

func TestWhichReportsWithdrawAVerdict(t *testing.T) {
	// n1 falls silent at 5 s, and is declared failed at 15 s. The bound is 16 s.
	const (
		common = `0s register n1 n2 n3
			1s..5s beat n1
			0s..60s beat n2 n3
			0s..60s report n2 n1=1
			0s..19s report n3 n1=1
		`
		briefly = "20s..29s report n3 n1=0\n30s..60s report n3 n1=1\n"
		goNode  = "0s traffic n3 1\n"
		holder  = "0s..60s states n2 n1=90000/5\n"
		behind  = "0s..19s states n3 n1=90000/2\n"
		late    = behind + "21s..60s states n3 n1=90000/5\n"
		python  = "0s..60s states n2 n1=3600/50\n0s..60s states n3 n1=3600/50\n"
		resumed = "1s beat n4\n20s..60s beat n4\n"
		paused  = resumed + "1s states n4 gen=90000 n1=90000/1\n20s report n4 n1=0\n"
		lacking = "22s states n3 gen=90000 hb=22\n"
		never   = 0

		unixBehind = "0s..19s states n3 gen=90000 n1=90000/2\n"
	)
	for name, c := range map[string]struct {
		script    string
		withdrawn float64 // in seconds
	}{
		"the last heartbeat arrives late":   {briefly + holder + late, never},
		"only the monitor had it":           {briefly + late + "2.5s states n1 gen=90000 hb=2", never},
		"one more than the monitor had":     {briefly + late + "2.5s states n1 gen=90000 hb=1", 21},
		"its holder has restarted since":    {briefly + late + "9s states n2 n1=90000/5\n16s states n2 gen=1", never},
		"a newer heartbeat":                 {briefly + holder + behind + "22s states n3 n1=90000/6", 22},
		"a newer generation":                {briefly + holder + behind + "22s states n3 n1=90001/0", 22},
		"a newer one at another observer":   {briefly + late + "9s states n2 n1=90000/5\n17s states n2 n1=90000/6", 20},
		"a newer one, but all suspect":      {holder + behind + "22s states n3 n1=90000/6", never},
		"its own map after a cut":           {briefly + holder + late + "2.5s states n1 gen=90000 hb=2\n25s states n1 gen=90000 hb=25", 25},
		"the node itself calls":             {briefly + holder + late + "25s beat n1", 25},
		"no map lists the node":             {briefly + goNode, 20},
		"the observer sends no maps":        {briefly + holder, 20},
		"the observer's maps have stopped":  {briefly + holder + "13s states n3 n1=90000/2", 23},
		"a Go node's next map is awaited":   {briefly + holder + goNode + "1s states n3 n1=90000/2", never},
		"a newcomer's first map is awaited": {holder + "20s report n4 n1=0\n21s states n4 n1=90000/5", never},
		"so is that of a resumed observer":  {holder + resumed + "20s report n4 n1=0\n21s states n4 n1=90000/5", never},
		"but only for T_fail":               {holder + resumed + "20s..60s report n4 n1=0", 30},
		"unless it has a Unix generation":   {holder + resumed + "20s..32s report n4 gen=90000 n1=0\n33s report n4 n1=1", never},
		"and not a Python node's":           {holder + resumed + "20s..32s report n4 gen=3600 n1=0", 30},
		"a first map may be old":            {holder + "20s report n4 n1=0\n21s states n4 n1=90000/6", never},
		"a second map is not":               {holder + "20s report n4 n1=0\n21s states n4 n1=90000/6\n24s states n4 n1=90000/7", 24},
		"so may the first after a pause":    {holder + paused + "21s states n4 gen=90000 n1=90000/6", never},
		"even before the next heartbeat":    {holder + paused + "19.5s states n4 gen=90000 n1=90000/6", never},
		"unlike the second one":             {holder + paused + "21s states n4 gen=90000\n24s states n4 n1=90000/6", 24},
		"the observer's maps lack the node": {briefly + holder + goNode + lacking + "23s states n3 gen=90000 hb=23", 23},
		"one such map arrives twice":        {briefly + holder + goNode + lacking + lacking, never},
		"it arrives again much later":       {briefly + holder + goNode + lacking + "28s states n3 gen=90000 hb=22", never},
		"another one follows the copy":      {briefly + holder + goNode + lacking + lacking + "25s states n3 gen=90000 hb=25", 25},
		"a foreign node's maps never vary":  {briefly + holder + behind + "22s..60s states n3 gen=0", 23},
		"a copy before any traffic report":  {briefly + holder + unixBehind + lacking + lacking, never},
		"one map is older than the report":  {briefly + holder + late + "20.1s states n3 gen=0", never},
		"the reports outlast the bound":     {holder + late + "20s..60s report n3 n1=0", 36},
		"the reports have a break":          {briefly + holder + late + "40.5s report n3 n1=0", never},
		"a Python node":                     {briefly + python + "0s states n1 gen=3600 hb=45", never},
		"a Python node that counts from 0":  {briefly + python + "0s states n1 gen=3600 hb=0", 20},
		"a Python node of unknown count":    {briefly + python, 20},
	} {
		first := firstEvents(t, common+c.script)
		if first[consensus.Failed] != 15*time.Second || first[consensus.Alive].Seconds() != c.withdrawn {
			t.Errorf("%s: declared at %v and withdrawn at %v, want 15s and %gs", name, first[consensus.Failed],
				first[consensus.Alive], c.withdrawn)
		}
	}
}

// A Python node dies if the monitor is away, so a new monitor often knows of it only from its peers.
func TestAVerdictAboutAPythonNodeThatNeverCalled(t *testing.T) {
	const (
		common = `0s..80s beat n2 n3
			0s..80s report n2 n1=1
			0s..29s report n3 n1=1
			0s..80s states n2 n1=3600/50
			0s..80s states n3 n1=3600/50
		`
		briefly = "30s..39s report n3 n1=0\n40s..80s report n3 n1=1\n"
	)
	for name, c := range map[string]struct {
		script    string
		withdrawn float64 // in seconds; 0: never
	}{
		"it is dead":                     {briefly, 0},
		"it is started again":            {briefly + "32s register n1", 32},
		"its heartbeat rises":            {briefly + "32.5s states n3 n1=3600/51", 32.5},
		"it counts from 0, and is heard": {"30s..80s report n3 n1=0", 46},
	} {
		first := firstEvents(t, common+c.script)
		if first[consensus.Failed] == 0 || first[consensus.Alive].Seconds() != c.withdrawn {
			t.Errorf("%s: declared at %v and withdrawn at %v, want %gs", name, first[consensus.Failed],
				first[consensus.Alive], c.withdrawn)
		}
	}
}

// firstEvents runs a script, and returns the time of the first event of each kind about n1.
func firstEvents(t *testing.T, script string) map[consensus.Kind]time.Duration {
	t.Helper()
	steps, err := new(testinput.Reader).Parse(script)
	if err != nil {
		t.Fatal(err)
	}
	s, first := newClusterState(), map[consensus.Kind]time.Duration{}
	for _, step := range steps {
		for _, e := range s.Step(clusterStart.Add(step.At), step.Input) {
			if e.Node == testinput.Address("n1") {
				first[e.Kind] = cmp.Or(first[e.Kind], e.At.Sub(clusterStart))
			}
		}
	}
	return first
}
