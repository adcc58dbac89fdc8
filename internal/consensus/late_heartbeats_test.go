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
		never   = 0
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
		"the node itself calls":             {briefly + holder + late + "25s beat n1", 25},
		"no map lists the node":             {briefly + goNode, 20},
		"the observer sends no maps":        {briefly + holder, 20},
		"the observer's maps have stopped":  {briefly + holder + "13s states n3 n1=90000/2", 23},
		"a Go node's next map is awaited":   {briefly + holder + goNode + "1s states n3 n1=90000/2", never},
		"a newcomer's first map is awaited": {holder + "20s report n4 n1=0\n21s states n4 n1=90000/5", never},
		"a first map may be old":            {holder + "20s report n4 n1=0\n21s states n4 n1=90000/6", never},
		"a second map is not":               {holder + "20s report n4 n1=0\n21s states n4 n1=90000/6\n24s states n4 n1=90000/7", 24},
		"the observer's maps lack the node": {briefly + holder + goNode + "22s..60s states n3 gen=90000", 23},
		"one map is older than the report":  {briefly + holder + late + "20.1s states n3 gen=0", never},
		"the reports outlast the bound":     {holder + late + "20s..60s report n3 n1=0", 36},
		"the reports have a break":          {briefly + holder + late + "40.5s report n3 n1=0", never},
		"a Python node":                     {briefly + python + "0s states n1 gen=3600 hb=45", never},
		"a Python node that counts from 0":  {briefly + python + "0s states n1 gen=3600 hb=0", 20},
		"a Python node of unknown count":    {briefly + python, 20},
	} {
		steps, err := new(testinput.Reader).Parse(common + c.script)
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
		if first[consensus.Failed] != 15*time.Second || first[consensus.Alive].Seconds() != c.withdrawn {
			t.Errorf("%s: declared at %v and withdrawn at %v, want 15s and %gs", name, first[consensus.Failed],
				first[consensus.Alive], c.withdrawn)
		}
	}
}
