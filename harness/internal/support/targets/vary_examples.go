package targets

import "strings"

// VaryExamples has the settings that "measure --vary" takes, each with some values.
var VaryExamples = strings.Fields("nodes=8,32 protocol=rr,brr profile=original,lan heartbeat=500ms,1s gossip=1s,3s " +
	"fail=5s,20s align=on,off loss=0,10% delay=1ms,50ms freshness=arrival,emission detector=timeout,phi,phi:8 " +
	"phi-threshold=1,8 agree=off,on monitor=on,off begin=joined,settled speed=1,5 backend=sim,local death=crash,power " +
	"stall=3s,6s outage=2s,4s quorum=0,5")

// Varied returns the names of these settings.
func Varied() (names []string) {
	for _, example := range VaryExamples {
		name, _, _ := strings.Cut(example, "=")
		names = append(names, name)
	}
	return names
}
