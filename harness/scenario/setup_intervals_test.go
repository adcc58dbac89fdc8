package scenario

import (
	"testing"
	"time"
)

func TestAnIntervalMayReferToTheOthers(t *testing.T) {
	for options, fail := range map[string]time.Duration{ // 0: refused
		"rr fail=4*gossip":                                 12 * time.Second,
		"rr gossip=1s fail=4*gossip":                       4 * time.Second,
		"rr fail=2*fail":                                   20 * time.Second,
		"library fail=2*fail":                              4 * time.Second,
		"rr fail=4*gossip gossip=2*heartbeat heartbeat=2s": 16 * time.Second,
		"rr fail=4*gossip gossip=0.2*fail":                 0,
	} {
		spec, ok := DefaultOptions().Planned([]byte("cluster 4 " + options))
		if ok != (fail > 0) || ok && spec.Timing.Fail != fail {
			t.Errorf("%s: T_fail is %v (accepted: %t), want %v", options, spec.Timing.Fail, ok, fail)
		}
	}
}
